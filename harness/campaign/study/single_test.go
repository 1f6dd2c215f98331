package study

import (
	"context"
	"errors"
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
	"github.com/whitewater-kv/whitewater/store"
)

// The schedule is shrunk first, then the script. What was found is shown even if the search can't go on.
func TestSearch(t *testing.T) {
	schedule, err := nemesis.ParseSchedule("at 2s for 2s kill leader\nat 5s for 2s pause follower\nat 8s for 2s kill follower\n")
	if err != nil {
		t.Fatal(err)
	}
	s := scenarios.Default()
	s.Faults.Script = []string{"write L", "on Heartbeat L>N then pause L", "write N", "resume L"}
	const steps = "\n1 of 3 faults still show the violation, in a load of 10s, after 4 runs:\nat 5s for 2s pause follower\n"
	noPort := errors.New("no port")
	for problem, want := range map[error]string{
		nil:    steps + "\n2 of 4 lines of the script still show the violation, after 5 runs:\n    - on Heartbeat L>N then pause L\n    - write N\n",
		noPort: steps,
	} {
		c := campaign.Campaign{Run: func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
			script := job.Scenario.Faults.Script
			if job.Schedule == nil {
				t.Error("a run with all faults of the scenario")
			}
			if len(script) < 4 && problem != nil {
				return nil, problem
			}
			if strings.Contains(job.Schedule.String(), "pause") && slices.Contains(script, "write N") {
				return violated("unreliable"), nil
			}
			return violated("duplicate"), nil // another bug, to which the search must not drift
		}}
		o, err := c.Conduct(t.Context(), OfRun("", s, schedule, violated("unreliable"), 1, Options{}))
		if err != nil || o.Text != want || o.Problem != problem {
			t.Errorf("%v, %v: %q", err, o.Problem, o.Text)
		}
	}
}

// violated is the summary of a run in which a watch broke a rule.
func violated(kind string) *reports.Summary {
	found := checker.Result{Checker: "watch", Verdict: checker.Fail, Counterexample: []checker.Counterexample{{Name: kind, Kind: kind}}}
	return reports.Summarise(&history.History{}, []checker.Result{found}, reports.Options{})
}

// The bug needs a kill of at least 2 s, three clients, and an even seed. Runs without it have another bug that the same check finds, which must not count.
func TestSimulatedShrinksFaultsAndLoad(t *testing.T) {
	root := t.TempDir()
	run := func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
		s, failed := job.Scenario, "duplicate"
		for _, step := range s.Faults.At {
			if step.Do == "kill" && step.For >= 2*time.Second && s.Load.Clients.For(3) >= 3 && s.Seed%2 == 0 {
				failed = "unreliable"
			}
		}
		sum := violated(failed)
		sum.Total, sum.Reproduce.Command = int(float64(s.Load.Rate)*s.Load.Duration.Seconds()), "replay it"
		stored, err := store.Create(root, "test", history.Meta{})
		if err != nil {
			return nil, err
		}
		sum.Meta.Run, sum.Report = stored.ID(), stored.File("report.html")
		return sum, errors.Join(stored.Finish(), s.Validate(scenarios.Names{}))
	}
	s := scenarios.Default()
	s.Seed = 7
	schedule, err := nemesis.ParseSchedule("at 2s for 1s pause\nat 16s for 4s kill\nat 22s for 2s partition\n")
	if err != nil {
		t.Fatal(err)
	}
	original := violated("unreliable")
	original.Total = 15000
	o, err := campaign.Campaign{Run: run}.Conduct(t.Context(), OfRun("", s, schedule, original, 2, Options{Root: root, Simulated: true}))
	for _, want := range []string{"1 of 3 faults", "30 of 15000 operations still show it, from 3 clients in a load of 3s", "at 1s for 2s kill", "replay it"} {
		if err != nil || !strings.Contains(o.Text, want) {
			t.Errorf("%q is missing in %s, %v", want, o.Text, err)
		}
	}
}
