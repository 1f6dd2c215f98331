package connpool

import (
	"context"
	"errors"
	"slices"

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

// Slot is the right to have one connection. Its holder must end it with Keep, Discard, Broke, Unreachable, Abandon, or Refused.
type Slot struct {
	// Conn is nil if the holder has to dial, and then to set it.
	Conn Conn

	client  *Client
	changed uint64 // when it was last taken, kept, or abandoned
	writes  bool   // its abandoned request may change the store
}

type waiter struct {
	client *Client
	ready  chan *Slot
}

// Client returns a new client of a member. Clients with the same address can use each other's connections.
func (p *Pool) Client(node history.NodeID, address string, sendsLoad bool) *Client {
	p.mu.Lock()
	defer p.mu.Unlock()
	return &Client{pool: p, member: p.member(node), address: address, exempt: p.UnderFaults && !sendsLoad}
}

// Take waits for a slot. If ctx expires first, the error is ErrLimit, unless the member has been silent for all that time.
func (c *Client) Take(ctx context.Context) (*Slot, error) {
	p, m := c.pool, c.member
	p.mu.Lock()
	defer p.mu.Unlock()
	if s := c.tryTake(); s != nil {
		return s, nil
	}
	w, responses := &waiter{c, make(chan *Slot, 1)}, m.responses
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
	if m.responses > responses && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil, ErrLimit
	}
	return nil, ctx.Err()
}

// tryTake returns nil if the client has to wait.
func (c *Client) tryTake() *Slot {
	m := c.member
	if c.idle > 0 {
		for i, s := range slices.Backward(m.idle) { // the newest first, so that spare ones expire
			if s.client == c {
				return c.takeIdle(i)
			}
		}
	}
	m.replaceAbandoned()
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
	for len(m.waiters) > 0 {
		s := m.waiters[0].client.tryTake()
		if s == nil {
			return
		}
		m.waiters[0].ready <- s
		m.waiters = m.waiters[1:]
	}
}

// serveNewest hands the slot of a failed request to the newest waiting one. In an outage, the oldest is about to time out, so each
// request would open a connection and close it at once.
func (m *member) serveNewest() {
	last := len(m.waiters) - 1
	if last < 0 {
		return
	}
	if s := m.waiters[last].client.tryTake(); s != nil {
		m.waiters[last].ready <- s
		m.waiters = m.waiters[:last]
	}
}

// Keep ends a slot whose request got a response. reusable says whether the connection takes another request.
func (s *Slot) Keep(reusable bool) {
	c := s.client
	p, m := c.pool, c.member
	p.mu.Lock()
	defer p.mu.Unlock()
	m.responses++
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
