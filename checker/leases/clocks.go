package leases

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// changedClock returns a fault that changed a leader's clock between a promise and a later moment; nil if there is none, or if the limits say
// that lifetimes count all the same.
func (t *tenancy) changedClock(promise *history.Op, until time.Duration) *history.Fault {
	for i := range t.History.Faults {
		f := &t.History.Faults[i]
		overlaps := verdict.Active(f, promise.Call, until) && f.MayDo(history.ShiftsClock)
		if overlaps && !t.w.Limits.Lifetimes && (len(f.Nodes) == 0 || t.mayLeadSince(f.Nodes, promise.Result.Header.Term, until)) {
			return f
		}
	}
	return nil
}

// mayLeadSince reports whether one of the nodes may have led in a term or in a later one, until a moment.
func (t *tenancy) mayLeadSince(nodes []history.NodeID, term uint64, until time.Duration) bool {
	return t.mayLead(nodes, term, until) || slices.ContainsFunc(t.terms.risen(), func(s termSeen) bool {
		return s.term > term && s.at <= until && t.mayLead(nodes, s.term, until)
	})
}

// hurried are leases that ended early because a fault had changed the leader's clock.
type hurried struct {
	leases  int
	least   float64 // the smallest part of a lifetime that was left
	example string
}

// add remembers the early end of a lease.
func (h *hurried) add(l *lease, e early, fault *history.Fault) {
	if !l.hurried {
		l.hurried = true
		h.leases++
	}
	last := e.promise
	for _, p := range l.promises {
		if p.op.Return <= e.seen.at {
			last = p
		}
	}
	lasted, ttl := e.ends-last.op.Call, last.until-last.op.Call
	if part := float64(lasted) / float64(ttl); h.example == "" || part < h.least {
		clock := fmt.Sprintf("the fault %s changed the clock of %s", fault.Name, verdict.NodeList(fault.Nodes))
		if fault.TookEffect && len(fault.Evidence) > 0 {
			clock = fault.Evidence[0]
		}
		h.least, h.example = part, fmt.Sprintf("a lease of %v s ended after %s, while %s", ttl.Seconds(), certificate.Ago(lasted), clock)
	}
}

// explainClocks warns of the leases that a clock has ended, because users of locks must know that this can happen.
func (t *tenancy) explainClocks() {
	text := t.hurried.example
	if text == "" {
		return
	}
	if n := t.hurried.leases; n > 1 {
		text += fmt.Sprintf(" (%d leases ended early)", n)
	}
	t.Filed.Explained = append(t.Filed.Explained, text+": leases depend on the leader's clock, so this doesn't count as a violation")
}
