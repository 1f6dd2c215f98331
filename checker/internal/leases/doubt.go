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
	named  map[uint64]history.NodeID // the leader of each term, as the statuses name it
	last   termSeen                  // that was asked about
	rising []termSeen                // nil = not made yet
}

// termsOf returns the terms in the members' statuses and logs.
func termsOf(h *history.History) terms {
	t := terms{first: map[uint64]time.Duration{}, named: map[uint64]history.NodeID{}}
	for i := range h.Statuses {
		s := &h.Statuses[i]
		t.saw(s.Term, s.At)
		if s.Leader != "" && s.Term > 0 {
			t.named[s.Term] = s.Leader
		}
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

// support is how well a run supports the circumstances of an excuse.
type support int

const (
	unsupported support = iota
	suggested
	proven
)

// plead returns a finding with the plea that this support allows.
func (s support) plead(found verdict.Finding, name string) verdict.Finding {
	return found.Unless(s == proven, name).Perhaps(s == suggested, name)
}

// deposed returns the support for the excuse that a keep-alive or a remaining time came from a leader that was replaced or held up. The term
// in an answer is that of the member that passed it on, so a change of term around that time is the proof. A later one may only have been
// seen late.
func (t *tenancy) deposed(op *history.Op, seen absence) (best support) {
	term := op.Result.Header.Term
	for _, s := range t.terms.risen() {
		if op.Result.Outcome == history.Fail && s.at <= op.Call { // a refusal has no term of its own
			term = s.term
		}
	}
	for i, s := range t.terms.risen() {
		if s.at <= seen.at && (s.term > term || i > 0 && s.at >= op.Call-settling-2*t.History.Meta.ElectionTimeout) {
			if s.at <= op.Return+settling && (term > 0 || i > 0) {
				return proven
			}
			best = suggested
		}
	}
	if seen.term > term {
		best = suggested
	}
	for i := range t.History.Faults {
		// A member that was delayed may still answer as the leader that it no longer is.
		switch fault := &t.History.Faults[i]; {
		case !verdict.Active(fault, op.Call, seen.at):
		case fault.TookEffect && fault.Start <= op.Return && holdsUp(fault) && t.led(fault, term, seen.at) == proven:
			return proven
		case term == 0, (fault.MayDo(history.Freezes) || holdsUp(fault)) && t.led(fault, term, seen.at) != unsupported:
			best = suggested
		}
	}
	return best
}

func holdsUp(f *history.Fault) bool {
	return f.Does(history.Freezes, history.Slows, history.StallsDisk)
}

// led returns the support for a target of a fault having led in a term, by what had been seen until a moment. When members are restored
// from a snapshot, terms begin again, and logs only show who led after that.
func (t *tenancy) led(fault *history.Fault, term uint64, until time.Duration) support {
	known := false
	for _, e := range t.History.Evidence {
		if slices.ContainsFunc(e.Leads, func(l history.Lead) bool { return l.Term == term && l.At <= until }) {
			if slices.Contains(fault.Nodes, e.Node) {
				return proven
			}
			known = true
		}
	}
	if known {
		return unsupported
	}
	aimedAtLeader := fault.Target == "leader" && !fault.Unaimed
	if aimedAtLeader || slices.Contains(fault.Nodes, fault.LeaderBefore) || slices.Contains(fault.Nodes, t.terms.named[term]) {
		return proven
	}
	return suggested
}
