package generate

import (
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// conflictAt returns a conflict between two functions, at two times in milliseconds.
func conflictAt(earlier, later string, from, to time.Duration, nearLock bool) simulation.Conflict {
	return simulation.Conflict{
		Member:  "n2",
		Earlier: simulation.Accessed{Access: scenarios.Access{Function: earlier, Line: 1}, At: from * time.Millisecond},
		Later:   simulation.Accessed{Access: scenarios.Access{Function: later, Line: 2}, At: to * time.Millisecond, NearLock: nearLock},
	}
}

// next takes the next run with holds, or returns nil.
func next(ss *suspects) *draft {
	s, _, taken := ss.repeat()
	if s != nil {
		taken()
	}
	return s
}

func TestHoldsBeginWithTheLikeliestRace(t *testing.T) {
	run := scenarios.Default()
	run.Timing.Races = true
	var ss suspects
	ss.add(run, []simulation.Conflict{
		conflictAt("start", "serve", 100, 110, true),
		conflictAt("size", "grow", 1000, 2900, true),
		conflictAt("size", "grow", 3000, 3400, true),
		conflictAt("grow", "size", 3400, 9000, true), // too far apart for a hold
		conflictAt("send", "receive", 5000, 5001, false),
		conflictAt("use", "close", 7000, 7200, true),
	})
	s := next(&ss)
	if s == nil || len(s.Timing.Holds) != 2 || len(run.Timing.Holds) > 0 {
		t.Fatalf("got %+v, want a copy of the run with two holds", s)
	}
	if err := s.Validate(harness.Names()); err != nil {
		t.Error(err)
	}
	first := s.Timing.Holds[0]
	if first.Function != "size" || first.Member != "n2" || first.From != 2998*time.Millisecond || first.Pause <= 400*time.Millisecond {
		t.Errorf("the first hold is %+v, want the closer one of the functions that come in both orders", first)
	}
	var rest []string
	for s := next(&ss); s != nil; s = next(&ss) {
		rest = append(rest, s.Timing.Holds[0].Function)
	}
	if want := []string{"start", "use"}; !slices.Equal(rest, want) {
		t.Errorf("later runs begin with %v, want %v", rest, want)
	}
}

func TestAConflictThatIsNeverARaceIsGivenUp(t *testing.T) {
	var ss suspects
	runs := 0
	for range 50 {
		ss.add(scenarios.Default(), []simulation.Conflict{conflictAt("swap", "swap", 1000, 1010, true)})
		if next(&ss) != nil {
			runs++
		}
	}
	if runs != 3 {
		t.Errorf("it got %d runs, want 3", runs)
	}
}

func TestARaceThatWasFoundGetsNoMoreHolds(t *testing.T) {
	const size, grow, other = "example.com/kv.(*store).size", "example.com/kv.grow.func2", "example.com/kv.growAll"
	var ss suspects
	ss.add(scenarios.Default(), []simulation.Conflict{conflictAt(size, grow, 1, 2, true), conflictAt(grow, size, 2, 3, true), conflictAt(other, size, 3, 4, true)})
	ss.settle("Data race between kv.(*store).size and kv.grow")
	if s := next(&ss); s == nil || s.Timing.Holds[0].Function != other || next(&ss) != nil {
		t.Errorf("want only a run for %s, got %+v", other, s)
	}
}
