package leases

import (
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// changedClock returns the fault with the best support for having changed a leader's clock between a promise and a later moment; nil if
// there is none, or if the limits say that lifetimes count all the same.
func (t *tenancy) changedClock(promise *history.Op, until time.Duration) (fault *history.Fault, best support) {
	for i := range t.History.Faults {
		f := &t.History.Faults[i]
		if t.w.Limits.Lifetimes || !verdict.Active(f, promise.Call, until) || !f.MayDo(history.ShiftsClock) {
			continue
		}
		s := suggested
		if len(f.Nodes) > 0 {
			s = t.ledSince(f, promise.Result.Header.Term, until)
		}
		if !f.Does(history.ShiftsClock) {
			s = min(s, suggested)
		}
		if s > best {
			fault, best = f, s
		}
	}
	return fault, best
}

// ledSince returns the support for a target of a fault having led in a term or in a later one, until a moment.
func (t *tenancy) ledSince(fault *history.Fault, term uint64, until time.Duration) support {
	best := t.led(fault, term, until)
	for _, s := range t.terms.risen() {
		if s.term > term && s.at <= until {
			best = max(best, t.led(fault, s.term, until))
		}
	}
	return best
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
