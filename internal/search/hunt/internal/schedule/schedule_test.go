package schedule

import (
	"math"
	"slices"
	"testing"
)

// spend runs some jobs, each of the first due share that has a candidate, and returns the part of the cost that each share has had.
func spend(s *Scheduler, jobs int, costs map[Share]float64) map[Share]float64 {
	parts, total := map[Share]float64{}, 0.0
	for range jobs {
		due := s.Due()
		share := due[slices.IndexFunc(due, func(share Share) bool { return costs[share] > 0 })]
		s.Charge(share, costs[share])
		parts[share], total = parts[share]+costs[share], total+costs[share]
	}
	for share := range parts {
		parts[share] /= total
	}
	return parts
}

func TestSharesFollowTheirWeightsWhateverTheirRunsCost(t *testing.T) {
	costs := map[Share]float64{Scenarios: 2, Programs: 1, Storms: 7, StormMutants: 3}
	for goal, want := range map[Goal]float64{MatureStore: .1, Consensus: .4} {
		if got := spend(&Scheduler{State: &State{}, Goal: goal}, 1000, costs)[Storms]; math.Abs(got-want) > .02 {
			t.Errorf("goal %d: storms have %.2f of the cost, want %.2f", goal, got, want)
		}
	}
}

func TestAShareWithoutCandidatesCannotSaveUp(t *testing.T) {
	s := &Scheduler{State: &State{}, Goal: Consensus}
	spend(s, 500, map[Share]float64{Scenarios: 1})
	if got := spend(s, 90, map[Share]float64{Scenarios: 1, Storms: 1})[Storms]; got > .6 {
		t.Errorf("storms have %.2f of the cost", got)
	}
}

func TestAShareThatRepeatsKnownBugsShrinks(t *testing.T) {
	s := &Scheduler{State: &State{}, Goal: Consensus}
	s.Count(Repeats{Runs: 50, Repeated: 50}, Storms.Feature())
	if got := spend(s, 200, map[Share]float64{Scenarios: 1, Storms: 1})[Storms]; got == 0 || got > .2 {
		t.Errorf("storms have %.2f of the cost", got)
	}
}

func TestAShortSearchBeginsWithOneStormAndThenCalibrates(t *testing.T) {
	s := &Scheduler{State: &State{}, Goal: Consensus}
	for _, want := range []Share{Storms, Calibration, Calibration, Calibration} {
		if got := s.Due()[0]; got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
		s.Charge(want, 2)
	}
}

func TestALongSearchInterleavesItsSharesFromTheStart(t *testing.T) {
	s := &Scheduler{State: &State{}, Goal: Consensus, Long: true}
	costs := map[Share]float64{Textbook: 1.5, Scenarios: 1, UntriedFaults: 1, Storms: 3, StormMutants: 1.5}
	parts := spend(s, 40, costs)
	if classic := parts[Textbook] + parts[Storms] + parts[StormMutants]; len(parts) < len(costs) || classic < .8 {
		t.Errorf("the shares are %v", parts)
	}
	delete(costs, Textbook)
	spend(s, 200, costs)
	if later := spend(s, 200, costs); later[Scenarios] < .2 {
		t.Errorf("after the head starts, the shares are %v", later)
	}
}

func TestHeadStartsLeaveTimeForAChange(t *testing.T) {
	costs := map[Share]float64{Textbook: 1.5, Directed: 1.5, Storms: 3, StormMutants: 1.5}
	if got := spend(&Scheduler{State: &State{}, Goal: ConsensusChange, Long: true}, 40, costs)[Directed]; got < .2 {
		t.Errorf("runs that aim at the change have %.2f of the cost", got)
	}
}
