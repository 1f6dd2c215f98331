package generate

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/storm"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func trialsOf(s *scenarios.Scenario) []nemesis.Schedule {
	return storm.Trials(harness.ExactSchedule(s).Sorted())
}

// runWithGap returns a run whose first trial has a gap in the coverage record.
func runWithGap(s *scenarios.Scenario, name string) *Run {
	const start = 7 * time.Second
	first := trialsOf(s)[0]
	return &Run{Proposed: s, Result: campaign.Result{Job: campaign.Job{Scenario: s}, Summary: &reports.Summary{
		Checks: []checker.Result{{Verdict: checker.Pass, Coverage: []history.Coverage{{Name: name, At: start, Needed: 1, Optional: true}}}},
		Storm:  []history.Fault{{Start: start, Step: first[len(first)-1].String()}},
	}}}
}

func TestNeedlessElectionsAreFollowedUpWithOtherSeedsAndControls(t *testing.T) {
	g := newTrials(drawing(t, 1, ofTargetFile()))
	proposals := 0
	next := func() *scenarios.Scenario {
		proposals++
		s := g.Propose(newRandom(1, "test", proposals))[0].Scenario
		if !valid(s) {
			t.Fatalf("this scenario is invalid:\n%s", s.Brief())
		}
		return s
	}
	drawn := next()
	suspect := storm.Shifted(trialsOf(drawn)[0], 0)

	g.Observe(runWithGap(drawn, history.CoversRepetitions))
	repeated := next()
	g.Observe(runWithGap(repeated, history.CoversControls))
	controlled := next()
	if drawn.Seed == repeated.Seed || repeated.Seed == controlled.Seed {
		t.Errorf("the seeds are %d, %d, and %d", drawn.Seed, repeated.Seed, controlled.Seed)
	}
	for s, want := range map[*scenarios.Scenario]int{repeated: repetitions, controlled: 2 * repetitions} {
		same := 0
		for _, trial := range trialsOf(s) {
			if storm.Shifted(trial, 0).String() == suspect.String() {
				same++
			}
		}
		if same != repetitions || len(trialsOf(s)) != want {
			t.Errorf("%d of %d trials are the suspect, want %d of %d:\n%s", same, len(trialsOf(s)), repetitions, want, s.Brief())
		}
	}

	g.Observe(runWithGap(repeated, history.CoversRepetitions))
	if s := next(); !s.Faults.Storm.Trials {
		t.Errorf("a repetition without enough evidence is followed by:\n%s", s.Brief())
	}
}

func TestOnlyATargetFileHasRemovalsInItsTrials(t *testing.T) {
	for sp, want := range map[*Space]bool{ofTargetFile(): true, wholeSpace(): false} {
		s := newTrials(drawing(t, 1, sp)).Propose(newRandom(1, "test", 0))[0].Scenario
		if got := s.Faults.Storm.Of[0] == "remove"; got != want {
			t.Errorf("the trials in %s have the faults %v", s.Target.Name, s.Faults.Storm.Of)
		}
	}
}
