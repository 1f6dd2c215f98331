package memkv

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// The states of a member's process.
const (
	running = "running"
	paused  = "paused"
	killed  = "killed"
	stopped = "stopped"
)

// sim is the whole cluster, behind one mutex. Every change wakes all waiting goroutines.
type sim struct {
	opts  Options
	bug   Bug
	begun time.Time
	life  context.Context // ends at Close
	die   context.CancelFunc
	work  sync.WaitGroup

	mu        sync.Mutex
	changed   chan struct{} // closed, and replaced, at every change
	rng       *rand.Rand
	nodes     []*node
	links     map[[2]history.NodeID]*link
	store     *store
	realm     *realm
	former    *realm // before the last change
	changedAt time.Duration
	log       []entry // the authoritative log; entry i has index i+1

	term   uint64
	leader *node         // of the newest term; nil before its election
	lost   time.Duration // since when the leader has no majority; 0 = it has one
	wait   time.Duration // this time's election timeout
	planted
}

// entry is a committed entry of the log. A new leader's first entry has no request.
type entry struct {
	term     uint64
	request  *history.Request
	revision int64  // of the store, once applied
	proposer uint64 // the member that asked for it; 0 = not known
}

// node is one member.
type node struct {
	id       history.NodeID
	member   uint64
	state    string
	life     context.Context // ends when the process does
	die      context.CancelFunc
	applied  int // entries of the log
	revision int64
	compact  int64 // compacted revision, as far as applied
	term     uint64
	leader   history.NodeID // the leader that it knows
	heard    time.Duration  // when it last heard from a leader
	restarts int
	leads    []history.Lead
	states   []history.HardState
	skips    map[int64]bool // revisions that this member lost: a planted divergence
}

func (n *node) running() bool { return n.state == running }

func (s *sim) now() time.Duration { return time.Since(s.begun) }

// wake makes all waiting goroutines check their conditions again. The lock must be held.
func (s *sim) wake() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// until waits until the condition holds. The lock must be held before, and is held afterwards. It returns an error if
// ctx ends.
func (s *sim) until(ctx context.Context, holds func() bool) error {
	for ctx.Err() == nil {
		if holds() {
			return nil
		}
		changed := s.changed
		s.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		s.mu.Lock()
	}
	return ctx.Err()
}

// sleep releases the lock for a while.
func (s *sim) sleep(ctx context.Context, d time.Duration) error {
	s.mu.Unlock()
	defer s.mu.Lock()
	_ = sleep.For(ctx, d)
	return ctx.Err()
}

// travel sends a message over a link. It takes the link's latency, and then waits until the link is open and both ends run.
func (s *sim) travel(ctx context.Context, from, to history.NodeID) error {
	l := s.link(from, to)
	d := time.Duration((0.5 + s.rng.ExpFloat64()/2) * float64(s.opts.Latency))
	d += l.delay
	if l.jitter > 0 {
		d += time.Duration(s.rng.Int64N(int64(l.jitter)))
	}
	l.send(message)
	if err := s.sleep(ctx, d); err != nil {
		return err
	}
	return s.until(ctx, func() bool { return s.open(from, to) })
}

// open reports whether a message can pass now.
func (s *sim) open(from, to history.NodeID) bool {
	return s.up(from) && s.up(to) && !s.link(from, to).cut
}

func (s *sim) up(id history.NodeID) bool { return id == history.Clients || s.node(id).running() }

// node returns nil for an unknown member.
func (s *sim) node(id history.NodeID) *node {
	for _, n := range s.nodes {
		if n.id == id {
			return n
		}
	}
	return nil
}

// close ends all goroutines and waits for them.
func (s *sim) close() error {
	s.mu.Lock() // so that a new request either counts in work or is refused
	s.die()
	s.mu.Unlock()
	s.work.Wait()
	return nil
}
