package terminal_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/internal/example"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/reports/terminal"
)

// A result with all the lines of the default run fits 30 rows of 100 columns, even with the warnings of a busy machine.
func TestDefaultResultFitsTheScreen(t *testing.T) {
	h := example.Run(example.Options{Seed: 42, Faults: true, Rate: 100})
	h.Meta.Origin, h.Meta.Setup = "started", []string{"snapshot count 1000"}
	h.Meta.Overrides = []string{"--max-wals=0", "--watch-progress-notify-interval=500ms", "--compaction-batch-limit=20"}
	h.Meta.AddedClients, h.Meta.MostClients, h.Faults[0].HeldBack = 750, 4000, true
	var checks []checker.Result
	for name := range strings.FieldsSeq("linearizable durable revisions leader-terms crashes activity watch raft hashes recovery") {
		checks = append(checks, checker.Result{Checker: name, Verdict: checker.Pass})
	}
	checks[0].Porcupine = &verdict.Opinion{Keys: 32, Decided: 32}
	s := summary.Summarise(h, checks, summary.Options{
		Forbidden: []string{"availability: not checked"},
		Report:    "runs/register-chaos/20261122T061500Z-7f3a/report.html",
		Reproduce: summary.Reproduce{Command: "whitewater replay 20261122T061500Z-7f3a"},
	})
	for warnings := range 8 {
		var out strings.Builder
		if err := terminal.WriteResult(&out, s, terminal.Style{Width: 100}); err != nil {
			t.Fatal(err)
		}
		text := out.String()
		if strings.Count(text, "\n") > 30 || regexp.MustCompile(`.{101}`).MatchString(text) {
			t.Errorf("with %d warnings, the result doesn't fit:\n%s", warnings, text)
		}
		wanted := slices.Concat(s.Warnings, []string{"availability: not checked", "overrides", "writes resumed", "in faults"})
		if warnings == 0 {
			wanted = append(wanted, "■")
		}
		for _, want := range wanted {
			if !strings.Contains(text, want) {
				t.Errorf("%q is missing:\n%s", want, text)
			}
		}
		s.Warnings = append(s.Warnings, fmt.Sprint("warning number ", warnings))
	}
}

// If only writes suffer from a fault, each operation gets its own row.
func TestReadsAndWritesDuringAFault(t *testing.T) {
	for want, hit := range map[string]func(*history.Op){
		`all +in faults`: func(*history.Op) {},
		`read +in faults +\d\d/s.*\n +write +in faults +0/s`:    func(op *history.Op) { op.Result = history.Result{Outcome: history.Fail} },
		`read +in faults.*\n +write +in faults +\d+/s +1\.00 s`: func(op *history.Op) { op.Return += time.Second },
	} {
		h := example.Run(example.Options{Seed: 1, Length: 12 * time.Second, Rate: 100})
		from, to := example.LoadStart+4*time.Second, example.LoadStart+8*time.Second
		h.Faults = []history.Fault{{ID: 1, Name: "pause", Nodes: []history.NodeID{"n2"}, Start: from, Active: from, Heal: to, End: to, TookEffect: true}}
		for i := range h.Ops {
			if op := &h.Ops[i]; op.Request.Kind != history.Get && op.Due >= from && op.Due <= to {
				hit(op)
			}
		}
		if text := result(t, h, example.Passed(h), terminal.Style{}); !regexp.MustCompile(want).MatchString(text) {
			t.Errorf("no match for %s:\n%s", want, text)
		}
	}
}
