package story

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// role is what a member is from a moment on.
type role struct {
	at   time.Duration
	kind string // see Bar.Kind
	term uint64
}

// senders has the types of messages that only a member in one role sends.
var senders = map[string]string{"Vote": "candidate", "Heartbeat": "leader", "HeartbeatResp": "follower"}

// roles returns a member's roles. Statuses are only polled now and then, so messages, faults, and exits add their own moments.
func (r *Run) roles(node history.NodeID, f *focus) (bars []Bar) {
	changes := r.polledRoles(node)
	for _, e := range r.elections {
		if e.node == node {
			changes = append(changes, role{e.at, "leader", e.term})
		}
	}
	for i := range r.messages {
		if m := &r.messages[i]; m.From == node && senders[m.Type] != "" {
			changes = append(changes, role{m.Sent, senders[m.Type], m.Term})
		}
	}
	changes = append(changes, r.stops(node)...)
	slices.SortStableFunc(changes, func(a, b role) int { return cmp.Compare(a.at, b.at) })
	changes = slices.CompactFunc(changes, func(a, b role) bool { return a.kind == b.kind && a.term == b.term })
	for i, c := range changes {
		until := r.end
		if i+1 < len(changes) {
			until = changes[i+1].at
		}
		if until > c.at {
			bars = append(bars, Bar{Span: r.span(c.at, until), Kind: c.kind, Label: c.label()})
		}
	}
	return nearest(f, "changes of roles", bars, r.share(mostRoles), func(b *Bar) Span { return Span{r.start + b.From, r.start + b.To} })
}

func (r *Run) polledRoles(node history.NodeID) (all []role) {
	for _, s := range r.h.Statuses {
		if s.Node != node {
			continue
		}
		c := role{s.At, "follower", s.Term}
		switch {
		case s.State == "paused":
			c.kind, c.term = "paused", 0
		case s.State != "" && s.State != "running":
			c.kind, c.term = "down", 0
		case !s.Up:
			c.kind = "silent"
		case r.serves(node, s.At):
			c.kind = "leader"
		case len(r.elections) == 0 || len(r.h.Meta.Reigns) > 0: // the store doesn't name its leader
			c.kind = "running"
		case s.Leader == node:
			c.kind = "leader"
		case s.Leader == "":
			c.kind = "no-leader"
		}
		all = append(all, c)
	}
	return all
}

// serves reports whether a member is the one that had last begun to acknowledge writes at some moment, in a store that names no leader.
func (r *Run) serves(node history.NodeID, at time.Duration) bool {
	later := sort.Search(len(r.elections), func(i int) bool { return r.elections[i].at > at })
	return later > 0 && r.elections[later-1].served && r.elections[later-1].node == node
}

// stops returns when a member stopped running, and when it ran again.
func (r *Run) stops(node history.NodeID) (all []role) {
	for _, f := range r.faultsUntil(r.end) {
		if !slices.Contains(f.Nodes, node) || !f.Does(history.Kills, history.Freezes) {
			continue
		}
		stop := role{at: verdict.FaultBegin(*f), kind: "paused"}
		if f.Does(history.Kills) {
			stop.kind = "down"
		}
		if all = append(all, stop); f.Heal > 0 && !f.HealFailed() {
			all = append(all, role{at: max(f.Heal, f.End), kind: "running"})
		}
	}
	for _, e := range r.h.Evidence {
		for _, exit := range e.Exits {
			if e.Node == node {
				all = append(all, role{at: exit.At, kind: "down"})
			}
		}
	}
	return all
}

func (c role) label() string {
	name := c.kind
	switch name {
	case "no-leader":
		name = "no leader"
	case "silent":
		name = "no answer"
	}
	if c.term == 0 {
		return name
	}
	return fmt.Sprintf("%s in term %d", name, c.term)
}
