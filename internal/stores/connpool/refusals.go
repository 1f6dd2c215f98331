package connpool

import (
	"cmp"
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

const (
	// confirmationWait is long enough for the other connections to break, too, if their member has crashed.
	confirmationWait = 20 * time.Millisecond
	// minCrowd is how many connections must survive for a silent close to count as a refusal.
	minCrowd = 8
	// recent is how long a broken connection or a refusal matters.
	recent = time.Second
)

// refusals is what a member has shown about its limit.
type refusals struct {
	suspects          int    // possible refusals that aren't confirmed yet; no connection is added in the meantime
	lowered           uint64 // when the limit was last lowered, on the pool's clock
	accepted          int    // how many connections it had then
	abandonedAmong    int    // the most that it has had when a request was abandoned
	refusedAt         time.Time
	brokeAt           time.Time // when it last closed an established connection in the middle of a request
	namesLimit        bool      // it has said that it has too many connections
	dropsConnections  bool      // it has closed a new connection while it had hardly any, like a load balancer with a dead backend
	closesConnections bool      // its last response has closed the connection
	seemsDown         bool      // it has shown a sign of a crash, and hasn't responded since
	unproven          bool      // it hasn't responded since silent closes gave it a limit
}

// Broke is Discard for a connection that had worked, and that the member has closed without a response.
func (s *Slot) Broke() {
	s.client.pool.mu.Lock()
	s.client.member.brokeAt = time.Now()
	s.client.pool.mu.Unlock()
	s.Unreachable()
}

// Unreachable is Discard for a slot that couldn't connect to its member.
func (s *Slot) Unreachable() {
	p, m := s.client.pool, s.client.member
	p.mu.Lock()
	defer p.mu.Unlock()
	s.close()
	p.markDown(m)
	m.serveNewest()
}

// markDown notes a sign that a member has crashed. Until it responds again, a silent close is no evidence of a limit: a proxy in front of
// a dead member may hold any number of connections before it closes them. A limit that rests on such closes alone is withdrawn.
func (p *Pool) markDown(m *member) {
	m.seemsDown = true
	if m.unproven {
		m.unproven, m.limit, m.lowered = false, m.givenLimit, 0
		p.publishLearned()
	}
}

// Refused ends a slot whose new connection the member has closed, and reports whether the run's other connections are the reason. If so,
// the limit drops to three quarters of those, which leaves room for other clients. explicit says that the member has named its limit.
//
// Some servers close excess connections without a word. So do those that crash or drop requests, but they don't spare the old connections.
func (s *Slot) Refused(ctx context.Context, explicit bool) bool {
	p, m := s.client.pool, s.client.member
	p.mu.Lock()
	defer p.mu.Unlock()
	defer m.serveOldest()
	s.close()
	m.namesLimit = m.namesLimit || explicit
	if explicit {
		m.seemsDown, m.unproven = false, false
	}
	wasCounted := s.changed < m.lowered && m.limit > 0      // as accepted, when the limit was lowered
	if wasCounted && m.unproven && m.accepted <= minCrowd { // the crowd hasn't survived after all
		p.markDown(m)
	}
	followsRefusal := !m.seemsDown && time.Since(m.refusedAt) <= recent
	if wasCounted && (explicit || followsRefusal) {
		p.lower(m, m.accepted-1)
		return true
	}
	if !p.UnderFaults && m.open < minCrowd && !m.namesLimit && m.abandonedAmong == 0 { // then earlier closes showed no limit either
		m.dropsConnections, m.limit, m.lowered = true, m.givenLimit, 0
		p.publishLearned()
	}
	if !p.blamesCrowd(m, explicit) {
		return false
	}
	loweredBefore := m.lowered
	m.suspects++
	p.mu.Unlock()
	_ = sleep.For(context.WithoutCancel(ctx), confirmationWait) // it can't fail
	p.mu.Lock()
	m.suspects--
	m.closeIdle(func(idle *Slot) bool { return !idle.Conn.Reusable() })
	if m.lowered > loweredBefore { // another refusal has lowered the limit in the meantime
		return explicit || !m.seemsDown
	}
	if !p.blamesCrowd(m, explicit) {
		return false
	}
	if m.lowered == 0 {
		m.unproven = !m.namesLimit
	}
	m.lowered, m.refusedAt = p.tick(), time.Now()
	p.lower(m, m.open)
	return true
}

// lower sets a member's limit by the number of connections that it has accepted. After timeouts, the member also counts connections that
// we have closed, so it would soon accept more.
func (p *Pool) lower(m *member, accepted int) {
	m.accepted = accepted
	limit := max(1, accepted*3/4, min(m.abandonedAmong, DefaultLimit)/2)
	m.limit = min(limit, cmp.Or(m.limit, limit))
	p.publishLearned()
	m.closeIdle(func(*Slot) bool { return m.open > m.limit })
}

// blamesCrowd reports whether the member's other connections explain a refusal. A silent close among few connections marks it as down.
func (p *Pool) blamesCrowd(m *member, explicit bool) bool {
	if !explicit && m.open < minCrowd {
		p.markDown(m)
	}
	return m.isCrowded(explicit)
}

func (m *member) isCrowded(explicit bool) bool {
	if explicit {
		return m.open > 0
	}
	isServing := !m.seemsDown && time.Since(m.brokeAt) > recent
	keepsConnections := !m.closesConnections && !m.dropsConnections
	return m.open >= minCrowd && isServing && keepsConnections
}

// forgetUnneededLimit lifts a learned limit once requests no longer wait for it.
func (m *member) forgetUnneededLimit() {
	if m.limit > 0 && m.open-len(m.idle) <= (m.limit+1)/2 && time.Since(m.refusedAt) > recent {
		m.limit = 0
	}
}
