package opinion

import (
	"cmp"
	"context"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/verdict"
)

// part is a stretch of a register's history that doesn't depend on the rest.
type part struct {
	key     string
	initial value
	steps   []step // in the order of their calls
}

// checkRegister returns the parts of a register's history if they all have an order, or the first part that has none.
// It sorts the steps.
func checkRegister(ctx context.Context, key string, steps []step, limitBytes int) ([]part, component.Verdict) {
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.call, b.call) })
	seen := settle(steps)
	steps = withoutCertainLosses(steps)
	// A write of unknown outcome whose value was never seen can only explain a compare-and-swap that lost without showing to what.
	needed := slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return s.maybe && !seen[s.writes] })
	parts, got := checkParts(ctx, split(key, needed), limitBytes)
	if got == component.Illegal && len(needed) < len(steps) && slices.ContainsFunc(steps, func(s step) bool { return s.differs }) {
		return checkParts(ctx, split(key, steps), limitBytes)
	}
	return parts, got
}

func checkParts(ctx context.Context, parts []part, limitBytes int) ([]part, component.Verdict) {
	all := component.Legal
	for i := range parts {
		switch parts[i].check(ctx, limitBytes) {
		case component.Illegal:
			return parts[i : i+1], component.Illegal
		case component.Unknown:
			all = component.Unknown
		}
	}
	return parts, all
}

// settle sets when writes of unknown outcome have returned. If only one of them can have written a value that was seen, it has
// happened by then. The others may take effect at any time. It returns the values that operations may have seen; nil if it doesn't matter.
func settle(steps []step) (seen map[value]bool) {
	if !slices.ContainsFunc(steps, func(s step) bool { return s.maybe }) {
		return nil
	}
	seen = map[value]bool{}
	writers, firstSeen := map[value]int{absent: 1}, map[value]time.Duration{}
	for _, s := range steps {
		writers[s.writes]++
		if s.differs {
			continue
		}
		seen[s.sees] = true
		if at, ok := firstSeen[s.sees]; !s.maybe && (!ok || s.back < at) {
			firstSeen[s.sees] = s.back
		}
	}
	for i := range steps {
		s := &steps[i]
		if at, ok := firstSeen[s.writes]; s.maybe && ok && writers[s.writes] == 1 {
			s.maybe, s.back = false, max(s.call, at)
		} else if s.maybe {
			s.back = verdict.Forever
		}
	}
	return seen
}

// withoutCertainLosses leaves out each compare-and-swap that lost without showing to what, if its expected value was certainly gone when it
// returned. It fits into any order of the other steps at that moment, but Porcupine would try every subset of those that overlap.
func withoutCertainLosses(steps []step) []step {
	if !slices.ContainsFunc(steps, func(s step) bool { return s.differs }) {
		return steps
	}
	gone := goneBy(steps)
	return slices.DeleteFunc(slices.Clone(steps), func(s step) bool {
		at, known := gone[s.sees]
		return s.differs && known && at < s.back
	})
}

// goneBy returns by when values were replaced for good, as far as that is certain: they have one writer, and a later write has returned.
func goneBy(steps []step) map[value]time.Duration {
	firstReturn := make([]time.Duration, len(steps)+1) // of the writes from this step on
	firstReturn[len(steps)] = verdict.Forever
	writers := map[value]int{absent: 1}
	for i, s := range slices.Backward(steps) {
		writers[s.writes]++
		firstReturn[i] = firstReturn[i+1]
		if s.writes != none && !s.maybe {
			firstReturn[i] = min(firstReturn[i], s.back)
		}
	}
	gone := map[value]time.Duration{}
	note := func(v value, at time.Duration) {
		if earlier, known := gone[v]; v != none && writers[v] == 1 && (!known || at < earlier) {
			gone[v] = at
		}
	}
	for _, s := range steps {
		if s.maybe || s.differs {
			continue
		}
		later := sort.Search(len(steps), func(i int) bool { return steps[i].call > s.back })
		note(cmp.Or(s.writes, s.sees), firstReturn[later])
		if s.writes != none && s.writes != s.sees {
			note(s.sees, s.back)
		}
	}
	return gone
}

// leastSteps is the length of a part that is worth a search of its own.
const leastSteps = 64

// split cuts a register's history wherever its value is certain. That is so after a step that shows or writes the value, if all earlier
// writes have returned before that step, and nothing before the cut overlaps a write after it.
func split(key string, steps []step) (parts []part) {
	nextWrite := make([]time.Duration, len(steps)+1) // the first call of a write from this step on
	nextWrite[len(steps)] = verdict.Forever
	for i, s := range slices.Backward(steps) {
		nextWrite[i] = nextWrite[i+1]
		if s.writes != none {
			nextWrite[i] = s.call
		}
	}
	begin, initial := 0, absent
	lastWrite, lastReturn := time.Duration(-1), time.Duration(-1)
	for i, s := range steps {
		knowsValue := lastWrite < s.call && !s.differs
		lastReturn = max(lastReturn, s.back)
		if s.writes != none {
			lastWrite = max(lastWrite, s.back)
		}
		next := i + 1
		apart := next < len(steps) && lastWrite < steps[next].call && lastReturn < nextWrite[next]
		if knowsValue && apart && next-begin >= leastSteps {
			parts = append(parts, part{key, initial, steps[begin:next]})
			begin, initial = next, cmp.Or(s.writes, s.sees)
		}
	}
	return append(parts, part{key, initial, steps[begin:]})
}
