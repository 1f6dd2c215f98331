package registers

import (
	"slices"
	"time"
)

// unseen stands for the values of optional writes that no step mentions, in usableStarts. No write has it.
const unseen = impossible

// usableStarts returns the starts that are worth trying at some time. Of those that do the same, that is the one that ends first: the others
// can do later whatever it could.
func (m *move) usableStarts(at state, when time.Duration) []*step {
	if len(m.starts) == 1 && m.starts[0].call <= when && !at.has(m.starts[0]) && !m.anyStart {
		return m.starts
	}
	var chosen []*step
	var effects []value
	unseenWrites := 0
	m.mark(at)
	for _, s := range m.starts {
		if s.call > when || m.isMarked(s) {
			continue
		}
		effect := m.effectOf(s)
		if effect == unseen {
			unseenWrites++
		}
		switch i := slices.Index(effects, effect); {
		case i < 0:
			chosen, effects = append(chosen, s), append(effects, effect)
		case byEnd(s, chosen[i]) < 0:
			chosen[i] = s
		}
	}
	switch {
	case unseenWrites > 1: // the choice matters if a step sees this one after all, or if an unseen write is lacking later
		m.guessed = true
		m.assume(chosen[slices.Index(effects, unseen)].writes)
	case unseenWrites == 0 && m.guessed && m.anyStart:
		m.incomplete = true
	}
	return chosen
}

// effectOf returns what a blind write leaves, as far as any step can tell.
func (m *move) effectOf(s *step) value {
	switch {
	case m.isWatched(s.writes):
		return s.writes
	case s.isOptional():
		return unseen
	case m.lastWrite > s.end:
		return anonymous
	}
	return s.writes
}

// usableSwaps returns the conditional writes that are worth trying in a state at some time.
func (m *move) usableSwaps(at state, when time.Duration) []*step {
	var usable []*step
	for _, list := range [2]*stepList{&m.of(at.value).seers, &m.negated} {
		for s := range list.calledBy(when) {
			if !s.isRead() && s.accepts(at.value) && !at.has(s) {
				usable = append(usable, s)
			}
		}
	}
	if len(usable) < 2 {
		return usable
	}
	return slices.DeleteFunc(slices.Clone(usable), func(s *step) bool {
		return slices.ContainsFunc(usable, func(other *step) bool { return s.canReplace(other, at.gap) })
	})
}

// canReplace reports whether a step can do later whatever a more urgent one could, so that the other one is the better choice now.
func (s *step) canReplace(other *step, gap time.Duration) bool {
	isSame := s.sees == other.sees && s.negated == other.negated && s.writes == other.writes
	return isSame && byEnd(other, s) < 0 && (s.call <= gap || other.call > gap)
}
