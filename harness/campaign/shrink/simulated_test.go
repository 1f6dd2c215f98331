package shrink

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The bug needs a kill of at least 2 s, three clients, and an even seed. Runs without it fail another check, which must not count.
func TestSimulatedShrinksFaultsAndLoad(t *testing.T) {
	run := func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
		s, failed := job.Scenario, "crashes"
		for _, step := range s.Faults.At {
			if step.Do == "kill" && step.For >= 2*time.Second && s.Load.Clients.For(3) >= 3 && s.Seed%2 == 0 {
				failed = "watch"
			}
		}
		sum := &reports.Summary{Checks: []checker.Result{{Checker: failed, Verdict: checker.Fail}}}
		sum.Total, sum.Reproduce.Command = int(float64(s.Load.Rate)*s.Load.Duration.Seconds()), "replay it"
		return sum, s.Validate(scenarios.Names{})
	}
	s := scenarios.Default()
	s.Seed = 7
	schedule, err := nemesis.ParseSchedule("at 2s for 1s pause\nat 16s for 4s kill\nat 22s for 2s partition\n")
	if err != nil {
		t.Fatal(err)
	}
	original := &reports.Summary{Checks: []checker.Result{{Checker: "watch", Verdict: checker.Fail}}}
	original.Total = 15000
	o, err := campaign.Campaign{Run: run}.Conduct(t.Context(), NewSimulated(s, schedule, 2, original))
	for _, want := range []string{"1 of 3 faults", "30 of 15000 operations still show it, from 3 clients in a load of 3s", "at 1s for 2s kill", "replay it"} {
		if err != nil || !strings.Contains(o.Text, want) {
			t.Errorf("%q is missing in %s, %v", want, o.Text, err)
		}
	}
}
