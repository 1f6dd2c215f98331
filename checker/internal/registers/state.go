package registers

import (
	"cmp"
	"slices"
	"time"
)

// state is one way in which the steps so far can have taken effect.
type state struct {
	value value
	gap   time.Duration // when the last blind write took effect; steps that had been called by then can still be put before it
	done  []*step       // those that have taken effect here, and aren't retired; the list is never changed
}

func (at state) has(s *step) bool { return slices.Contains(at.done, s) }

// mark is quicker than has for many steps: afterwards, isMarked reports whether the state has one.
func (r *register) mark(at state) {
	r.marks++
	for _, s := range at.done {
		s.mark = r.marks
	}
}

func (r *register) isMarked(s *step) bool { return s.mark == r.marks }

// dominates reports whether a state can do everything that another one with the same value can.
func (r *register) dominates(at, other state) bool {
	if at.gap < other.gap {
		return false
	}
	r.credit -= 1 + len(at.done)
	for _, s := range at.done {
		if !s.isRead() && !other.has(s) { // the other state can still use this write
			return false
		}
	}
	return r.canCatchUp(at, other.done)
}

// canCatchUp reports whether a state can still put those of some steps into its gap that it lacks and needs, in their order.
func (r *register) canCatchUp(at state, steps []*step) bool {
	r.mark(at)
	inGap := none // the value there, if the last write has fit
	for _, s := range steps {
		fits := s.call <= at.gap && (s.isBlind() || inGap != none && s.accepts(inGap))
		switch {
		case r.isMarked(s):
		case fits:
			inGap = cmp.Or(s.writes, inGap)
		case !s.isOptional():
			return false
		}
	}
	return true
}

// undominated removes the states that others make needless, in place. The result is only valid if there is credit left.
func (r *register) undominated(states []state) []state {
	if len(states) < 2 {
		return states
	}
	slices.SortStableFunc(states, func(a, b state) int { return cmp.Or(cmp.Compare(a.value, b.value), cmp.Compare(b.gap, a.gap)) })
	kept, first := states[:0], 0 // the variants of the current value begin at kept[first]
	for _, at := range states {
		if len(kept) > 0 && kept[first].value != at.value {
			first = len(kept)
		}
		if r.credit < 0 {
			return states
		}
		if slices.ContainsFunc(kept[first:], func(other state) bool { return r.dominates(other, at) }) {
			continue
		}
		variants := slices.DeleteFunc(kept[first:], func(other state) bool { return r.dominates(at, other) })
		kept = append(kept[:first+len(variants)], at)
	}
	return kept
}

// maxChoices is how many states may differ only in the optional steps that they have used.
const maxChoices = 32

// forgetOldChoices keeps one such state for each value if there are too many, namely the one that has used the fewest. Nothing else ever
// decides between them, so they would multiply. The states must be sorted by value.
func (r *register) forgetOldChoices() {
	if len(r.states) <= maxChoices {
		return
	}
	isChoice := func(at state) bool {
		return len(at.done) > 0 && !slices.ContainsFunc(at.done, func(s *step) bool { return !s.isOptional() })
	}
	kept, best := r.states[:0], -1
	for _, at := range r.states {
		switch {
		case !isChoice(at):
			kept = append(kept, at)
		case best < 0 || kept[best].value != at.value:
			kept, best = append(kept, at), len(kept)
		case len(at.done) < len(kept[best].done):
			kept[best], r.incomplete = at, true
		default:
			r.incomplete = true
		}
	}
	r.states = kept
	r.retireDone()
}
