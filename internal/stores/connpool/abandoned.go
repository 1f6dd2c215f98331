package connpool

import (
	"slices"
	"time"
)

// Abandon ends a slot whose request was sent, and was then canceled or timed out. awaitResponse must return when the response arrives, or
// when the connection is closed.
//
// A stalled server doesn't notice that a connection was closed, so it still counts it, and still executes its request. If the pool keeps
// abandoned connections, they count here, too.
func (s *Slot) Abandon(awaitResponse func()) {
	p, m := s.client.pool, s.client.member
	p.mu.Lock()
	defer p.mu.Unlock()
	defer m.serveNewest()
	m.abandonedAmong = max(m.abandonedAmong, m.open)
	if !p.KeepsAbandoned || m.limit == 0 {
		s.close()
		return
	}
	s.changed = p.tick()
	m.abandoned = append(m.abandoned, s)
	p.draining.Go(func() {
		awaitResponse()
		p.mu.Lock()
		defer p.mu.Unlock()
		if i := slices.Index(m.abandoned, s); i >= 0 {
			m.closeAbandoned(i)
			m.serveOldest()
		}
	})
}

// replaceAbandoned frees a slot now and then if all that a request may have are abandoned, in case their connections lead nowhere.
func (m *member) replaceAbandoned(allowed int) {
	const every = 3 * time.Second
	if allowed > 0 && len(m.abandoned) >= allowed && time.Since(m.replacedAt) >= every {
		m.replacedAt = time.Now()
		for len(m.abandoned) >= allowed {
			m.closeAbandoned(0)
		}
	}
}

// dropOvertaken frees an abandoned slot for a waiting request, if the member has responded to a request of the same kind that was sent
// after the timeout.
func (m *member) dropOvertaken(answered *Slot) {
	if len(m.waiters) == 0 {
		return
	}
	if i := slices.IndexFunc(m.abandoned, func(s *Slot) bool { return s.kind == answered.kind && s.changed < answered.changed }); i >= 0 {
		m.closeAbandoned(i)
	}
}

func (m *member) closeAbandoned(i int) {
	m.abandoned[i].close()
	m.abandoned = slices.Delete(m.abandoned, i, i+1)
}

// HasPendingWrites reports whether a member has yet to respond to an abandoned write.
func (p *Pool) HasPendingWrites() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(p.members, func(m *member) bool {
		return slices.ContainsFunc(m.abandoned, func(s *Slot) bool { return s.kind == Write })
	})
}
