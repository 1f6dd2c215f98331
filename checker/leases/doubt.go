package leases

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// termSeen is the first time at which a term at least this high was seen.
type termSeen struct {
	at   time.Duration
	term uint64
}

// terms is when each term was first seen.
type terms struct {
	first  map[uint64]time.Duration
	last   termSeen   // that was asked about
	rising []termSeen // nil = not made yet
}

// termsOf returns the terms in the members' statuses and logs.
func termsOf(h *history.History) terms {
	t := terms{first: map[uint64]time.Duration{}}
	for i := range h.Statuses {
		t.saw(h.Statuses[i].Term, h.Statuses[i].At)
	}
	for i := range h.Evidence {
		for _, lead := range h.Evidence[i].Leads {
			t.saw(lead.Term, lead.At)
		}
	}
	return t
}

func (t *terms) saw(term uint64, at time.Duration) {
	if term == 0 || term == t.last.term && at >= t.last.at {
		return
	}
	if before, known := t.first[term]; !known || at < before {
		t.first[term], t.rising = at, nil
	}
	t.last = termSeen{t.first[term], term}
}

// risen returns the moments at which a higher term than ever was seen.
func (t *terms) risen() []termSeen {
	if t.rising != nil {
		return t.rising
	}
	for _, term := range slices.Sorted(maps.Keys(t.first)) {
		for len(t.rising) > 0 && t.rising[len(t.rising)-1].at > t.first[term] { // a higher one had been seen before
			t.rising = t.rising[:len(t.rising)-1]
		}
		t.rising = append(t.rising, termSeen{t.first[term], term})
	}
	return t.rising
}

// settling is how long a leader may have led before its term was first seen.
const settling = 2 * time.Second

// inDoubt reports whether the promise may come from a member that no longer led. The term in an answer is that of the member that passed
// it on, so a change of term around that time is enough for a doubt.
func (t *tenancy) inDoubt(op *history.Op, seen absence) bool {
	for i, s := range t.terms.risen() {
		if s.at <= seen.at && (s.term > op.Result.Header.Term || i > 0 && s.at >= op.Call-settling-2*t.History.Meta.ElectionTimeout) {
			return true
		}
	}
	if seen.term > op.Result.Header.Term {
		return true
	}
	return slices.ContainsFunc(t.History.Faults, func(fault history.Fault) bool {
		// A member that was delayed may still answer as the leader that it no longer is.
		return fault.Start <= seen.at && verdict.FaultEnd(fault) >= op.Call && (op.Result.Header.Term == 0 ||
			(fault.MayDo(history.Freezes, history.Slows) || fault.Does(history.StallsDisk)) && t.mayLead(fault.Nodes, op.Result.Header.Term, seen.at))
	})
}

// mayLead reports whether one of the nodes may have led in a term, by what had been seen until a moment. When members are restored
// from a snapshot, terms begin again, and logs only show who led after that.
func (t *tenancy) mayLead(nodes []history.NodeID, term uint64, until time.Duration) bool {
	known := false
	for _, e := range t.History.Evidence {
		if slices.ContainsFunc(e.Leads, func(l history.Lead) bool { return l.Term == term && l.At <= until }) {
			if slices.Contains(nodes, e.Node) {
				return true
			}
			known = true
		}
	}
	return !known
}

// hurried are leases that ended early because a fault had changed the leader's clock.
type hurried struct {
	leases  int
	least   float64 // the smallest part of a lifetime that was left
	example string
}

// early reports whether the early end of a lease is explained by the clock of the member that led, and remembers it.
func (t *tenancy) early(l *lease, seen absence) bool {
	var last promise
	for _, p := range l.promises {
		if p.op.Return <= seen.at {
			last = p
		}
	}
	at := slices.IndexFunc(t.History.Faults, func(f history.Fault) bool {
		return f.Start <= seen.at && verdict.FaultEnd(f) >= last.op.Call && f.MayDo(history.ShiftsClock) && (len(f.Nodes) == 0 || t.mayLead(f.Nodes, last.op.Result.Header.Term, seen.at))
	})
	if at < 0 {
		return false
	}
	if !l.hurried {
		l.hurried = true
		t.hurried.leases++
	}
	lasted, ttl := seen.at-last.op.Call, last.until-last.op.Call
	if part := float64(lasted) / float64(ttl); t.hurried.example == "" || part < t.hurried.least {
		fault := &t.History.Faults[at]
		clock := fmt.Sprintf("the fault %s changed the clock of %s", fault.Name, verdict.NodeList(fault.Nodes))
		if fault.TookEffect && len(fault.Evidence) > 0 {
			clock = fault.Evidence[0]
		}
		t.hurried.least, t.hurried.example = part, fmt.Sprintf("a lease of %v s ended after %s, while %s", ttl.Seconds(), certificate.Ago(lasted), clock)
	}
	return true
}

func (t *tenancy) excuseClocks() {
	text := t.hurried.example
	if text == "" {
		return
	}
	if n := t.hurried.leases; n > 1 {
		text += fmt.Sprintf(" (%d leases ended early)", n)
	}
	t.Filed.Explained = append(t.Filed.Explained, text+": leases depend on the leader's clock, so this doesn't count as a violation")
}
