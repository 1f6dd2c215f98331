package leases

import (
	"maps"
	"slices"
	"time"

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

// inDoubt reports whether a keep-alive or a remaining time may have come from a member that no longer led. The term in an answer is that of the member that passed
// it on, so a change of term around that time is enough for a doubt.
func (t *tenancy) inDoubt(op *history.Op, seen absence) bool {
	term := op.Result.Header.Term
	for _, s := range t.terms.risen() {
		if op.Result.Outcome == history.Fail && s.at <= op.Call { // a refusal has no term of its own
			term = s.term
		}
	}
	for i, s := range t.terms.risen() {
		if s.at <= seen.at && (s.term > term || i > 0 && s.at >= op.Call-settling-2*t.History.Meta.ElectionTimeout) {
			return true
		}
	}
	if seen.term > term {
		return true
	}
	return slices.ContainsFunc(t.History.Faults, func(fault history.Fault) bool {
		// A member that was delayed may still answer as the leader that it no longer is.
		return fault.Start <= seen.at && verdict.FaultEnd(fault) >= op.Call && (term == 0 ||
			(fault.MayDo(history.Freezes, history.Slows) || fault.Does(history.StallsDisk)) && t.mayLead(fault.Nodes, term, seen.at))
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
