package hunt

import (
	"context"
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/gate"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/internal/change"
	"github.com/whitewater-kv/whitewater/internal/coverage"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/ci"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestAChangeOnlyFailsIfItIsToBlame(t *testing.T) {
	const base, unchangedBlock, changedBlock = "old", 0, 1
	code, err := coverage.Parse(strings.NewReader(`{"package":1,"file":"kv/kv.go","name":"put","blocks":[[2,1,3,2,1],[4,1,5,2,1]]}`))
	if err != nil {
		t.Fatal(err)
	}
	build := func(call string) *change.Build {
		text := "package main\nfunc put() {\n\tif full() {\n\t\t" + call + "\n\t}\n}\n"
		return &change.Build{Main: "kv", Files: map[string]change.File{"kv/kv.go": {Text: []byte(text)}}}
	}
	broken := func(*scenarios.Scenario) []checker.Result { return []checker.Result{failed("watch", "unreliable", 1)} }
	withKills := func(s *scenarios.Scenario) []checker.Result {
		return map[bool]bugs{true: broken, false: noBugs}[has(s, "kill")](s)
	}
	for _, c := range []struct {
		name               string
		onBase, withChange bugs
		reaches, exit      int
		text, remark       string
	}{
		{"a new bug", noBugs, withKills, changedBlock, reports.ExitViolation, `(?s)new +5 of 5 runs show it with the change, and 0 of 6 without.*VIOLATION  the change from main breaks`, ""},
		{"an old bug", withKills, withKills, changedBlock, reports.ExitPass, `(?s)PASS  .*broke nothing that was tested.*1 of 1 changed line ran.*\nold +finding 1, `, ""},
		{"lines that never ran", noBugs, noBugs, unchangedBlock, reports.ExitUnknown, `(?s)UNKNOWN  the change from main wasn't tested.*never ran +kv/kv.go:4`,
			"::warning file=kv/kv.go,line=4,endLine=4,title=not tested::"},
	} {
		t.Run(c.name, func(t *testing.T) {
			x := newHunting(t)
			opts := x.open(1, 20).opts
			opts.Code, opts.Gate = code, &gate.Gate{
				Change: change.Between(build("wait()"), build("drop()")), Title: "main", Code: code, BaseCode: code,
				OnBase: func(t *scenarios.Target) { t.Binary = base },
			}
			opts.Store.Root = t.TempDir()
			h, err := Open(opts)
			if err != nil {
				t.Fatal(err)
			}
			o, err := campaign.Campaign{Run: func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
				counters := make([]byte, 20)
				counters[0], counters[4], counters[12+4*c.reaches] = 2, 1, 1
				found := map[bool]bugs{true: c.onBase, false: c.withChange}[job.Scenario.Target.Binary == base]
				sum, err := runner(opts.Store.Root, "3.7.0", found)(ctx, job)
				return sum, errors.Join(err, os.WriteFile(opts.Store.fileOf(sum.Meta.Run, simulation.CountersFile), counters, 0o644))
			}}.Conduct(t.Context(), h)
			if err != nil || o.Exit != c.exit || !regexp.MustCompile(c.text).MatchString(o.Text) {
				t.Errorf("exit code %d, %v:\n%s", o.Exit, err, o.Text)
			}
			var remarks strings.Builder
			if err := ci.WriteRemarks(&remarks, h.Remarks()); err != nil || !strings.HasPrefix(remarks.String(), c.remark) || c.remark == "" && remarks.Len() > 0 {
				t.Errorf("%v: the annotations are %q", err, &remarks)
			}
		})
	}
}
