package reduce

import (
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/scenarios"
)

// Each round has its own timing, and only that of the second one shows the bug.
func TestRepeatedFaultsAreFoldedIntoTheRoundThatFails(t *testing.T) {
	const decisive = 1100 * time.Millisecond
	s := scenarios.Default()
	s.Seed, s.Load.Duration, s.Faults.Random = 1, 20*time.Second, nil
	for round, length := range []time.Duration{time.Second, decisive, 1200 * time.Millisecond} {
		start := time.Duration(1+5*round) * time.Second
		s.Faults.At = append(s.Faults.At,
			scenarios.Step{T: start, For: length, Do: "partition", Shape: "isolate", Storm: true},
			scenarios.Step{T: start + 2*time.Second, For: time.Second, Do: "kill", Storm: true})
	}
	r := reducerOf(s, labOf(func(s *scenarios.Scenario) bool {
		return slices.ContainsFunc(s.Faults.At, func(step scenarios.Step) bool { return step.For == decisive })
	}))
	if rounds := splitRounds(r.Best.Steps[1:]); rounds != nil {
		t.Errorf("five steps were split into %v", rounds)
	}
	r.foldRounds()
	if steps := r.Best.Steps; len(steps) != 2 || steps[0].For != decisive || r.Best.Rounds < 2 {
		t.Errorf("%d rounds of these steps are left:\n%s", r.Best.Rounds, steps)
	}
}
