package memkv

import (
	"context"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// message is the size of every message on a link, in bytes.
const message = 100

// process is the cluster.Process lever.
type process struct{ *sim }

func (p process) change(id history.NodeID, to func(s *sim, n *node) error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	n := p.node(id)
	if n == nil {
		return fmt.Errorf("unknown member %s", id)
	}
	defer p.wake()
	return to(p.sim, n)
}

// end ends a member's process: its requests are never answered, its watches break, and it is no longer the leader, even
// if it starts again at once.
func (s *sim) end(n *node, state string) error {
	if n.state == running || n.state == paused {
		n.state, n.leader = state, ""
		n.die()
	}
	if s.leader == n {
		s.leader = nil
	}
	return nil
}

func (p process) Kill(_ context.Context, id history.NodeID) error {
	return p.change(id, func(s *sim, n *node) error { return s.end(n, killed) })
}

// Stop shuts a member down; a leader hands over first. A paused member ends when it is resumed.
func (p process) Stop(ctx context.Context, id history.NodeID) error {
	return p.change(id, func(s *sim, n *node) error {
		if err := s.until(ctx, func() bool { return n.state != paused }); err != nil {
			return fmt.Errorf("stop %s, which is paused: %w", id, err)
		}
		for _, heir := range s.nodes {
			if s.leader == n && heir != n && s.quorum(heir) {
				s.elect(heir)
			}
		}
		return s.end(n, stopped)
	})
}

func (p process) Start(_ context.Context, id history.NodeID) error {
	return p.change(id, func(s *sim, n *node) error {
		if n.state == running || n.state == paused {
			return fmt.Errorf("start %s: it is %s", id, n.state)
		}
		n.state, n.heard = running, s.now()
		n.life, n.die = context.WithCancel(s.life)
		n.restarts++
		return nil
	})
}

func (p process) Pause(_ context.Context, id history.NodeID) error {
	return p.change(id, func(_ *sim, n *node) error {
		if n.state != running {
			return fmt.Errorf("pause %s: it is %s", id, n.state)
		}
		n.state = paused
		return nil
	})
}

func (p process) Resume(_ context.Context, id history.NodeID) error {
	return p.change(id, func(s *sim, n *node) error {
		if n.state == paused {
			n.state, n.heard = running, s.now()
		}
		return nil
	})
}

func (p process) State(id history.NodeID) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if n := p.node(id); n != nil {
		return n.state
	}
	return ""
}

// link is one direction between two members, or between clients and a member.
type link struct {
	cut           bool
	delay, jitter time.Duration
	passed, held  int64
}

func (l *link) send(bytes int64) {
	if l.cut {
		l.held += bytes
	} else {
		l.passed += bytes
	}
}

func (l *link) mend() {
	l.cut, l.passed, l.held = false, l.passed+l.held, 0
}

func (s *sim) link(from, to history.NodeID) *link {
	key := [2]history.NodeID{from, to}
	if s.links[key] == nil {
		s.links[key] = &link{}
	}
	return s.links[key]
}

// network is the cluster.Network lever.
type network struct{ *sim }

func (w network) change(from, to history.NodeID, do func(*link)) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, id := range []history.NodeID{from, to} {
		if id != history.Clients && w.node(id) == nil {
			return fmt.Errorf("link %s-%s: unknown member %s", from, to, id)
		}
	}
	if from == to {
		return fmt.Errorf("link %s-%s: a member has no link to itself", from, to)
	}
	do(w.link(from, to))
	w.wake()
	return nil
}

func (w network) Cut(from, to history.NodeID) error {
	return w.change(from, to, func(l *link) { l.cut = true })
}

func (w network) Mend(from, to history.NodeID) error {
	return w.change(from, to, (*link).mend)
}

func (w network) Delay(from, to history.NodeID, delay, jitter time.Duration) error {
	return w.change(from, to, func(l *link) { l.delay, l.jitter = delay, jitter })
}

func (w network) MendAll() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range w.links {
		l.mend()
		l.delay, l.jitter = 0, 0
	}
	w.wake()
	return nil
}

func (w network) Traffic(from, to history.NodeID) cluster.Traffic {
	w.mu.Lock()
	defer w.mu.Unlock()
	l := w.link(from, to)
	return cluster.Traffic{Passed: l.passed, Held: l.held, Cut: l.cut}
}
