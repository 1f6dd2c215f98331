package reduce

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// violated is the summary of a run in which a watch broke a rule.
func violated(kind string) *reports.Summary {
	found := checker.Result{Checker: "watch", Verdict: checker.Fail, Counterexample: []checker.Counterexample{{Name: kind, Kind: kind}}}
	return reports.Summarise(&history.History{}, []checker.Result{found}, reports.Options{})
}

// labOf returns a lab whose runs show a bug if their scenarios pass a test.
func labOf(shows func(*scenarios.Scenario) bool) *lab.Lab {
	return lab.New(func(job campaign.Job) campaign.Result {
		if shows(job.Scenario) {
			return campaign.Result{Job: job, Summary: violated("unreliable")}
		}
		return campaign.Result{Job: job}
	})
}

// reducerOf returns a reducer for which any violation counts.
func reducerOf(s *scenarios.Scenario, l *lab.Lab) *Reducer {
	return &Reducer{Lab: l, Best: Failure{Case: CaseOf(s)}, Match: func(r campaign.Result) *symptom.Symptom {
		if !r.Violated() {
			return nil
		}
		return &r.Summary.Symptoms[0]
	}}
}

// lightest returns what is left of a scenario when its load has been shrunk.
func lightest(s *scenarios.Scenario, shows func(*scenarios.Scenario) bool) *scenarios.Scenario {
	r := reducerOf(s, labOf(shows))
	r.Run(Load)
	return r.Best.Build()
}

func TestOnlyTheSettingsThatMatterStay(t *testing.T) {
	s := scenarios.Default()
	s.Target.TLS, s.Target.SnapshotCount, s.Target.Args = true, 20, map[string]string{"needed": "1", "other": "2", "usual": "3"}
	s.Target.Variables = map[string]int{"a.first": 1, "a.needed": 2, "a.third": 3}
	p := &profile.Profile{Defaults: profile.Settings{Args: map[string]string{"usual": "3"}}}
	r := reducerOf(s, labOf(func(s *scenarios.Scenario) bool {
		return s.Target.Variables["a.needed"] == 2 && s.Target.Args["needed"] == "1"
	}))
	r.Profile = *p
	r.Run(Settings)
	if left := fmt.Sprint(settings.Changed(r.Best.Target, p)); left != "[needed=1 a.needed=2]" || len(s.Target.Variables)+len(s.Target.Args) != 6 {
		t.Errorf("%v are left, and the original has %+v", left, s.Target)
	}
}

// The bug needs a pause of three election timeouts. That isn't a reason to blame the short timeout.
func TestShortTimeoutsThatOnlySaveTimeAreNotNeeded(t *testing.T) {
	s := scenarios.Default()
	s.Target.Election, s.Target.Heartbeat, s.Load.Duration = 200*time.Millisecond, 20*time.Millisecond, 2*time.Second
	s.Faults.At = []scenarios.Step{{T: time.Second, For: 600 * time.Millisecond, Do: "pause"}}
	r := reducerOf(s, labOf(func(s *scenarios.Scenario) bool {
		return s.Faults.At[0].For >= 3*cmp.Or(s.Target.Election, time.Second)
	}))
	r.Profile.Election = time.Second
	r.Run(Settings)
	if got := r.Best.Build(); got.Target.Election+got.Target.Heartbeat != 0 || got.Faults.At[0].T != 5*time.Second || got.Load.Duration != 10*time.Second {
		t.Errorf("got\n%s", got.Brief())
	}
}

func TestTheSearchForRacesOnlyStaysIfItMatters(t *testing.T) {
	for _, matters := range []bool{true, false} {
		s := scenarios.Default()
		s.Timing.Races = true
		smallest := lightest(s, func(s *scenarios.Scenario) bool { return s.Timing.Races || !matters })
		if smallest.Timing.Races != matters {
			t.Errorf("it matters: %t; it stays: %t", matters, smallest.Timing.Races)
		}
	}
}

func TestOnlyTheHoldThatMattersStays(t *testing.T) {
	s, needed := scenarios.Default(), scenarios.Hold{Member: "n2", Pause: time.Second}
	s.Timing.Races, s.Timing.Holds = true, []scenarios.Hold{{Member: "n1", Pause: time.Second}, needed, {Member: "n3", Pause: time.Second}}
	smallest := lightest(s, func(s *scenarios.Scenario) bool { return slices.Contains(s.Timing.Holds, needed) })
	if left := smallest.Timing; len(left.Holds) != 1 || !left.Races || len(s.Timing.Holds) != 3 {
		t.Errorf("%+v is left, and the original has %+v", left, s.Timing.Holds)
	}
}

func TestAFactorOnlyRemovesItsOwnStep(t *testing.T) {
	s := scenarios.Default()
	s.Faults.At = []scenarios.Step{
		{T: time.Second, For: time.Second, Do: "partition", Target: "leader"}, {T: time.Second, For: time.Second, Do: "pause", Target: "leader"},
	}
	whole := CaseOf(s)
	for _, f := range whole.Factors(&profile.Profile{}) {
		c := whole
		if !f.Remove(&c) || len(c.Steps) != 1 || c.Steps[0].String() == f.Name || f.Remove(&c) {
			t.Errorf("without %q, this is left:\n%s", f.Name, c.Steps)
		}
	}
}
