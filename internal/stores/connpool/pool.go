// Package connpool keeps the connections of a run within each member's limit, for protocols that need one for each open request.
//
// All clients of a run share one Pool. A member's limit is set beforehand, or is learned when the member refuses a connection. At the
// limit, a request waits for another one to finish.
package connpool

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// DefaultLimit is how many connections a member can be assumed to accept from us, with some left for other clients. By default, Consul
// accepts 200 from each address, and Nomad 100.
const DefaultLimit = 80

// idleTimeout is how long a client keeps unused connections, apart from its last one.
const idleTimeout = 2 * time.Second

// Conn is a connection with the state of its protocol. Its methods must not block.
type Conn interface {
	// Reusable reports whether an idle connection can take another request.
	Reusable() bool
	Close() error
}

// Pool has the connections to all members. The zero value has no limits. It is safe for concurrent use.
type Pool struct {
	// UnderFaults says that members are broken on purpose. A fault can look like a refusal, so a learned limit only lasts while it is
	// needed, and only the load waits for it.
	UnderFaults bool
	// Undisturbed says that the sockets are real, and that no member is expected to die. Clients then check less often whether a busy
	// connection is still open.
	Undisturbed bool
	// KeepsAbandoned says that a connection stays open after its request has timed out, until the response arrives; see Slot.Abandon.
	KeepsAbandoned bool

	learned atomic.Int64 // the lowest limit that a refusal has set

	mu       sync.Mutex
	members  []*member
	clock    uint64 // orders the events of all slots
	draining sync.WaitGroup
}

// member has the connections to one member. The pool's mutex guards it.
type member struct {
	node       history.NodeID
	limit      int          // 0 = none
	givenLimit int          // before any refusal
	open       int          // slots in any state
	held       [2]int       // slots that aren't idle, by Kind
	askedAt    [2]time.Time // when each Kind last wanted one
	idle       []*Slot
	abandoned  []*Slot
	waiters    []*waiter
	expiry     *time.Timer // closes idle connections; nil = it isn't running
	replacedAt time.Time   // see replaceAbandoned
	responses  [2]uint64   // by Kind
	refusals
}

func (p *Pool) member(node history.NodeID) *member {
	for _, m := range p.members {
		if m.node == node {
			return m
		}
	}
	m := &member{node: node}
	p.members = append(p.members, m)
	return m
}

func (p *Pool) tick() uint64 {
	p.clock++
	return p.clock
}

// SetLimit sets how many connections a member may have.
func (p *Pool) SetLimit(node history.NodeID, connections int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	m := p.member(node)
	m.limit, m.givenLimit = connections, connections
}

// LearnedLimit returns the lowest limit that followed from a refused connection, or 0 if none was refused.
func (p *Pool) LearnedLimit() int { return int(p.learned.Load()) }

func (p *Pool) publishLearned() {
	lowest := 0
	for _, m := range p.members {
		if m.lowered > 0 && m.limit > 0 {
			lowest = min(m.limit, cmp.Or(lowest, m.limit))
		}
	}
	p.learned.Store(int64(lowest))
}

// CloseIdle closes all connections that have no request.
func (p *Pool) CloseIdle() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.members {
		m.closeIdle(func(*Slot) bool { return true })
	}
}

// Close closes the abandoned connections, which outlive their clients.
func (p *Pool) Close() {
	p.mu.Lock()
	for _, m := range p.members {
		for _, s := range m.abandoned {
			s.Conn.Close()
		}
	}
	p.mu.Unlock()
	p.draining.Wait()
}

// closeIdle closes some of the idle connections, oldest first.
func (m *member) closeIdle(unwanted func(*Slot) bool) {
	m.idle = slices.DeleteFunc(m.idle, func(s *Slot) bool {
		if !unwanted(s) {
			return false
		}
		s.Conn.Close()
		s.client.idle--
		m.open--
		return true
	})
}

// expireLater closes a member's connections once they have been idle for idleTimeout. Each client keeps one, or a slow load would
// measure a handshake with every request.
func (p *Pool) expireLater(m *member) {
	if m.expiry != nil {
		return
	}
	start := p.tick()
	m.expiry = time.AfterFunc(idleTimeout, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		isSpare := func(s *Slot) bool { return s.client.idle > 1 }
		m.closeIdle(func(s *Slot) bool { return isSpare(s) && s.changed < start })
		m.expiry = nil
		if slices.ContainsFunc(m.idle, isSpare) {
			p.expireLater(m)
		}
	})
}
