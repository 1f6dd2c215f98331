package shrink

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// violated is the summary of a run in which a watch broke a rule.
func violated(kind string) *reports.Summary {
	found := checker.Result{Checker: "watch", Verdict: checker.Fail, Counterexample: []checker.Counterexample{{Name: kind, Kind: kind}}}
	return reports.Summarise(&history.History{}, []checker.Result{found}, reports.Options{})
}

// The bug needs a kill of at least 2 s, three clients, and an even seed. Runs without it have another bug that the same check finds, which must not count.
func TestSimulatedShrinksFaultsAndLoad(t *testing.T) {
	run := func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
		s, failed := job.Scenario, "duplicate"
		for _, step := range s.Faults.At {
			if step.Do == "kill" && step.For >= 2*time.Second && s.Load.Clients.For(3) >= 3 && s.Seed%2 == 0 {
				failed = "unreliable"
			}
		}
		sum := violated(failed)
		sum.Total, sum.Reproduce.Command = int(float64(s.Load.Rate)*s.Load.Duration.Seconds()), "replay it"
		return sum, s.Validate(scenarios.Names{})
	}
	s := scenarios.Default()
	s.Seed = 7
	schedule, err := nemesis.ParseSchedule("at 2s for 1s pause\nat 16s for 4s kill\nat 22s for 2s partition\n")
	if err != nil {
		t.Fatal(err)
	}
	original := violated("unreliable")
	original.Total = 15000
	o, err := campaign.Campaign{Run: run}.Conduct(t.Context(), NewSimulated(s, schedule, 2, original))
	for _, want := range []string{"1 of 3 faults", "30 of 15000 operations still show it, from 3 clients in a load of 3s", "at 1s for 2s kill", "replay it"} {
		if err != nil || !strings.Contains(o.Text, want) {
			t.Errorf("%q is missing in %s, %v", want, o.Text, err)
		}
	}
}

func TestOnlyTheVariablesThatMatterStay(t *testing.T) {
	s := scenarios.Default()
	s.Target.Variables = map[string]int{"a.first": 1, "a.needed": 2, "a.third": 3}
	search, smallest := NewOfScenario(s, nil, 1), s
	for job, more := search.Next(); more; job, more = search.Next() {
		shown := job.Scenario.Target.Variables["a.needed"] == 2
		if search.RecordShown(shown); shown {
			smallest = job.Scenario
		}
	}
	if left := smallest.Target.Variables; len(left) != 1 || len(s.Target.Variables) != 3 {
		t.Errorf("%v are left, and the original has %v", left, s.Target.Variables)
	}
}

func TestTheSearchForRacesOnlyStaysIfItMatters(t *testing.T) {
	for _, matters := range []bool{true, false} {
		s := scenarios.Default()
		s.Timing.Races = true
		search, smallest := NewOfScenario(s, nil, 1), s
		for job, more := search.Next(); more; job, more = search.Next() {
			shown := job.Scenario.Timing.Races || !matters
			if search.RecordShown(shown); shown {
				smallest = job.Scenario
			}
		}
		if smallest.Timing.Races != matters {
			t.Errorf("it matters: %t; it stays: %t", matters, smallest.Timing.Races)
		}
	}
}

func TestOnlyTheHoldThatMattersStays(t *testing.T) {
	s, needed := scenarios.Default(), scenarios.Hold{Member: "n2", Pause: time.Second}
	s.Timing.Races, s.Timing.Holds = true, []scenarios.Hold{{Member: "n1", Pause: time.Second}, needed, {Member: "n3", Pause: time.Second}}
	search, smallest := NewOfScenario(s, nil, 1), s
	for job, more := search.Next(); more; job, more = search.Next() {
		shown := slices.Contains(job.Scenario.Timing.Holds, needed)
		if search.RecordShown(shown); shown {
			smallest = job.Scenario
		}
	}
	if left := smallest.Timing; len(left.Holds) != 1 || !left.Races || len(s.Timing.Holds) != 3 {
		t.Errorf("%+v is left, and the original has %+v", left, s.Timing.Holds)
	}
}
