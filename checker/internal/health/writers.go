package health

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// writers follows the writes of each member's clients in a run with an upgrade. A member may go on replicating and serving reads, although
// the other build no longer understands the writes that it forwards.
//
// Many stores only accept writes at their leader, so this only counts if all members had acknowledged some before the first fault. The
// methods do nothing on nil.
type writers struct {
	members    map[history.NodeID]*service
	firstFault time.Duration
	proven     map[history.NodeID]bool
}

// newWriters returns nil unless a member changes its build.
func newWriters(h *history.History, shortest time.Duration) *writers {
	if !slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return len(f.Switches) > 0 }) {
		return nil
	}
	w := &writers{members: map[history.NodeID]*service{}, firstFault: h.Faults[0].Start, proven: map[history.NodeID]bool{}}
	for _, node := range h.Meta.Nodes {
		w.members[node] = &service{ofMember: true, shortest: shortest}
	}
	return w
}

// add takes the next write.
func (w *writers) add(op *history.Op) {
	if w == nil || w.members[op.Node] == nil {
		return
	}
	w.members[op.Node].add(op)
	if op.Result.Outcome == history.OK && op.Return < w.firstFault {
		w.proven[op.Node] = true
	}
}

func (w *writers) reach(until time.Duration) {
	if w == nil {
		return
	}
	for _, m := range w.members {
		m.reach(until)
	}
}

// of returns the writes of a member, or nil if they don't count.
func (w *writers) of(node history.NodeID) *service {
	if w == nil || len(w.proven) < len(w.members) {
		return nil
	}
	return w.members[node]
}
