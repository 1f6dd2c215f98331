package registers

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// move finds the states in which a step that returns has taken effect.
type move struct {
	*register
	due      *step
	starts   []*step // the blind writes that can lead to it
	anyStart bool    // all of them can, because a condition on the way is negated
	found    []state
	robbed   *step // a later step whose value the due one would overwrite
}

func (m *move) explore() {
	m.findStarts(m.due, nil)
	if m.anyStart {
		m.starts = slices.Collect(m.blind.calledBy(m.due.end))
	}
	for _, at := range m.states {
		if at.has(m.due) {
			m.keep(at)
			continue
		}
		m.takeEffectNow(at, true)
		for _, s := range m.usableStarts(at, at.gap) {
			m.fillGap(m.apply(at, s, at.gap), at.value)
		}
	}
}

// findStarts collects the blind writes after which a step's condition holds, directly or through conditional writes.
func (m *move) findStarts(s *step, visited []*step) []*step {
	visited = append(visited, s)
	switch {
	case s.isBlind():
		m.starts = append(m.starts, s)
	case s.negated:
		m.anyStart = true
	default:
		for w := range m.of(s.sees).writers.calledBy(m.due.end) {
			if w.isBlind() {
				m.starts = append(m.starts, w)
			} else if !slices.Contains(visited, w) {
				visited = m.findStarts(w, visited)
			}
		}
	}
	return visited
}

// takeEffectNow tries writes at the present moment until the due step has taken effect. One blind write is enough, because any earlier
// one can be put into its gap later.
func (m *move) takeEffectNow(at state, mayStart bool) {
	now := m.due.end
	try := func(s *step) {
		next := m.apply(at, s, now)
		if s.isBlind() {
			next.gap = now
		}
		switch {
		case m.isDeadEnd(next, at.value):
		case next.has(m.due):
			m.keep(next)
		default:
			m.takeEffectNow(next, mayStart && !s.isBlind())
		}
	}
	for _, s := range m.usableSwaps(at, now) {
		try(s)
	}
	if mayStart {
		for _, s := range m.usableStarts(at, now) {
			try(s)
		}
	}
}

// fillGap continues a series of writes in a state's gap, which doesn't change the current value. It goes on after the due step, because
// no write can be added to the series later.
func (m *move) fillGap(inGap state, current value) {
	seenFromNow := func(at state) state {
		at.value = current
		return at
	}
	if inGap.has(m.due) && !m.isDeadEnd(seenFromNow(inGap), inGap.value) {
		m.keep(seenFromNow(inGap))
	}
	for _, s := range m.usableSwaps(inGap, inGap.gap) {
		next := m.apply(inGap, s, inGap.gap)
		keepsValue := next.value == inGap.value && m.credit >= 0 // so the series can still serve those that need it
		if keepsValue || !m.isDeadEnd(seenFromNow(next), inGap.value) {
			m.fillGap(next, current)
		}
	}
}

// apply lets a write take effect at some time, and with it all reads that accept its value.
func (m *move) apply(at state, write *step, when time.Duration) state {
	m.credit -= writeCost + len(at.done)
	next := state{value: write.writes, gap: at.gap, done: append(slices.Clip(at.done), write)}
	m.mark(at)
	for _, list := range [2]*stepList{&m.of(next.value).seers, &m.negated} {
		for s := range list.calledBy(when) {
			if s.isRead() && s.accepts(next.value) && !m.isMarked(s) {
				next.done = append(next.done, s)
			}
		}
	}
	return next
}

// isDeadEnd reports whether a step that is still to come needs a value which was overwritten, and which no write can bring back in time.
func (m *move) isDeadEnd(at state, overwritten value) bool {
	if m.credit < 0 {
		return true
	}
	if at.value == overwritten {
		return false
	}
	u, back := m.of(overwritten), m.until
	for w := range u.writers.calledBy(back) {
		if !at.has(w) {
			back = w.call
			break
		}
	}
	for s := range u.seers.calledBy(back) {
		if s.end >= back || at.has(s) {
			continue
		}
		if at.has(m.due) && (m.robbed == nil || s.id < m.robbed.id) {
			m.robbed = s
		}
		return true
	}
	return false
}

func (m *move) keep(at state) {
	if m.lastWrite > m.due.end && !m.isWatched(at.value) {
		at.value = anonymous
	}
	m.found = append(m.found, at)
}

// suspects returns the operations that are to blame if no state was found.
func (m *move) suspects() []*history.Op {
	if m.robbed != nil {
		return []*history.Op{m.robbed.op, m.due.op}
	}
	return []*history.Op{m.due.op}
}
