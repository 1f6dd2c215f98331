package connpool

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// ErrLimit is the error of a request that failed only because the run's other requests had used up the member's connections.
var ErrLimit = errors.New(history.ConnectionLimit)

// Client is one user of a member's connections. It reuses its own connections, and only takes those of others at the limit.
type Client struct {
	pool    *Pool
	member  *member
	address string
	exempt  bool // it doesn't wait for the limit
	idle    int
	closed  bool
}

// Kind says whether a request may change the store.
type Kind uint8

// The kinds of requests.
const (
	Read Kind = iota
	Write
)

// Share returns how many of some connections one kind may have while the other is in use, so that stuck writes leave some to reads.
func Share(connections int) int { return max(1, connections-max(1, connections/8)) }

// Slot is the right to have one connection. Its holder must end it with Keep, Discard, Broke, Unreachable, Abandon, or Refused.
type Slot struct {
	// Conn is nil if the holder has to dial, and then to set it.
	Conn Conn

	client  *Client
	changed uint64 // when it was last taken, kept, or abandoned
	kind    Kind   // of its request
}

type waiter struct {
	client *Client
	kind   Kind
	ready  chan *Slot
}

// Client returns a new client of a member. Clients with the same address can use each other's connections.
func (p *Pool) Client(node history.NodeID, address string, sendsLoad bool) *Client {
	p.mu.Lock()
	defer p.mu.Unlock()
	return &Client{pool: p, member: p.member(node), address: address, exempt: p.UnderFaults && !sendsLoad}
}

// Take waits for a slot. If ctx expires first, the error is ErrLimit, unless the member has answered no request of that kind in all that time.
func (c *Client) Take(ctx context.Context, kind Kind) (*Slot, error) {
	p, m := c.pool, c.member
	p.mu.Lock()
	defer p.mu.Unlock()
	if m.limit > 0 {
		m.askedAt[kind] = time.Now()
	}
	if s := c.takeFor(kind); s != nil {
		return s, nil
	}
	w, responses := &waiter{c, kind, make(chan *Slot, 1)}, m.responses[kind]
	m.waiters = append(m.waiters, w)
	p.mu.Unlock()
	select {
	case s := <-w.ready:
		p.mu.Lock()
		return s, nil
	case <-ctx.Done():
		p.mu.Lock()
	}
	if i := slices.Index(m.waiters, w); i >= 0 {
		m.waiters = slices.Delete(m.waiters, i, i+1)
	} else {
		(<-w.ready).close()
		m.serveNewest()
	}
	if m.responses[kind] > responses && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil, ErrLimit
	}
	return nil, ctx.Err()
}

// takeFor returns nil if a request has to wait, because its kind has used up its share or no connection is left.
func (c *Client) takeFor(kind Kind) *Slot {
	m := c.member
	if m.limit > 0 && !c.exempt && m.held[kind] >= Share(m.limit) && time.Since(m.askedAt[1-kind]) < recent {
		m.replaceAbandoned(Share(m.limit))
		if m.held[kind] >= Share(m.limit) {
			return nil
		}
	}
	s := c.tryTake()
	if s != nil {
		s.kind = kind
		m.held[kind]++
	}
	return s
}

// tryTake returns nil if no connection is left.
func (c *Client) tryTake() *Slot {
	m := c.member
	if c.idle > 0 {
		for i, s := range slices.Backward(m.idle) { // the newest first, so that spare ones expire
			if s.client == c {
				return c.takeIdle(i)
			}
		}
	}
	m.replaceAbandoned(m.limit)
	hasRoom := m.suspects == 0 && (m.limit == 0 || m.open < m.limit)
	switch {
	case !hasRoom && len(m.idle) > 0:
		return c.takeIdle(0)
	case !hasRoom && !c.exempt:
		return nil
	}
	m.open++
	return &Slot{client: c, changed: c.pool.tick()}
}

func (c *Client) takeIdle(i int) *Slot {
	s := c.member.idle[i]
	c.member.idle = slices.Delete(c.member.idle, i, i+1)
	s.client.idle--
	if s.client.address != c.address {
		s.Conn.Close()
		s.Conn = nil
	}
	s.client, s.changed = c, c.pool.tick()
	return s
}

// serveOldest hands the free slots to the requests that have waited longest.
func (m *member) serveOldest() {
	var blocked [2]bool
	m.waiters = slices.DeleteFunc(m.waiters, func(w *waiter) bool {
		blocked[w.kind] = blocked[w.kind] || !w.serve()
		return !blocked[w.kind]
	})
}

// serve hands a slot to the request, and reports whether there was one.
func (w *waiter) serve() bool {
	s := w.client.takeFor(w.kind)
	if s != nil {
		w.ready <- s
	}
	return s != nil
}

// serveNewest hands the slot of a failed request to the newest waiting one. In an outage, the oldest is about to time out, so each
// request would open a connection and close it at once.
func (m *member) serveNewest() {
	var blocked [2]bool
	for i, w := range slices.Backward(m.waiters) {
		if !blocked[w.kind] && w.serve() {
			m.waiters = slices.Delete(m.waiters, i, i+1)
			return
		}
		blocked[w.kind] = true
	}
}

// Keep ends a slot whose request got a response. reusable says whether the connection takes another request.
func (s *Slot) Keep(reusable bool) {
	c := s.client
	p, m := c.pool, c.member
	p.mu.Lock()
	defer p.mu.Unlock()
	m.responses[s.kind]++
	m.seemsDown, m.unproven = false, false
	m.closesConnections = !reusable
	m.dropOvertaken(s)
	if p.UnderFaults {
		m.forgetUnneededLimit()
	}
	overLimit := m.limit > 0 && m.open > m.limit
	if !reusable || c.closed || overLimit {
		s.close()
	} else {
		s.changed = p.tick()
		m.idle = append(m.idle, s)
		c.idle++
		m.held[s.kind]--
	}
	m.serveOldest()
	if c.idle > 1 {
		p.expireLater(m)
	}
}

// Discard ends a slot whose request got no response, and closes its connection.
func (s *Slot) Discard() {
	s.client.pool.mu.Lock()
	defer s.client.pool.mu.Unlock()
	s.close()
	s.client.member.serveNewest()
}

func (s *Slot) close() {
	if s.Conn != nil {
		s.Conn.Close()
	}
	s.client.member.open--
	s.client.member.held[s.kind]--
}

// Reclaim closes the client's idle connections.
func (c *Client) Reclaim() {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	c.member.closeIdle(func(s *Slot) bool { return s.client == c })
}

// Close closes the client's idle connections now, and its other ones when their requests end.
func (c *Client) Close() {
	c.pool.mu.Lock()
	c.closed = true
	c.pool.mu.Unlock()
	c.Reclaim()
}
