package hunt

import (
	"os"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The in-memory store omits the first revision of a watch from the past.
func TestFindingsGetAListAndATest(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	x := newHunting(t)
	h := x.open(1, 1)
	job, _ := h.Next()
	s := scenarios.Default()
	s.Name, s.Seed, s.Target.Name, s.Target.Binary = scenarioName, 1, memkv.Driver.Name, "watch-resume-gap"
	s.Load.Warmup, s.Load.Requests = 0, []string{"p1 n1 put a 1", "p1 n2 put x 2", "p1 n1 put x 3", "p1 n3 watch key=x start=3"}
	job.Scenario = s
	for more := true; more; job, more = h.Next() {
		var recorded *harness.Recorded
		var err error
		synctest.Test(t, func(t *testing.T) {
			if recorded, err = harness.Run(t.Context(), harness.Config{Scenario: job.Scenario, Driver: memkv.Driver, Store: x.store.Root}); err != nil {
				t.Fatal(err)
			}
		})
		sum, err := harness.Judge(t.Context(), recorded, job.Scenario, harness.KeepNever, reports.Options{})
		if err == nil {
			err = h.Record(campaign.Result{Job: job, Summary: sum})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	o, err := h.Conclude(0)
	if err != nil || len(h.state.Findings) != 1 {
		t.Fatalf("%v\n%s", err, o.Text)
	}
	f := h.state.Findings[0]
	for _, want := range []string{"Missed watch event\n  requests  p1 n1 put x v1\n", "6 of 6 seeds fail", x.store.path(h.state, f, testExtension)} {
		if !strings.Contains(o.Text, want) {
			t.Errorf("%q is missing in\n%s", want, o.Text)
		}
	}
	for extension, want := range map[string]string{".yaml": "p1 n1 watch key=x start=2", ".md": "func TestFinding", testExtension: "func TestFinding"} {
		if text, err := os.ReadFile(x.store.path(h.state, f, extension)); !strings.Contains(string(text), want) || strings.Contains(string(text), "tls: false") {
			t.Errorf("%s lacks %q, or has defaults: %v\n%s", extension, want, err, text)
		}
	}
}
