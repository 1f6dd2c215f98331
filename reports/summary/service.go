package summary

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/moments"
)

// serviceTally collects what the operations prove about leaders and members. That counts for more than the polls.
type serviceTally struct {
	gaps *leaderGapTally
	// lastWrites has an entry for each fault that hit the leader, by its ID. It is when the last write was sent that the old leader served.
	lastWrites map[int]time.Duration
	reigns     []lastReign                        // that aren't over, in order
	answers    map[history.NodeID]*moments.Firsts // of each member, from the moments at which it was healed
}

// lastReign lasts from the start of a fault that hit the leader for as long as no other member can have led.
type lastReign struct {
	Span
	fault *history.Fault
	sole  bool // there are no polls, but only the leader acknowledges writes
}

// newServiceTally takes a history without the statuses that follow the scenario.
func newServiceTally(h *history.History) *serviceTally {
	t := &serviceTally{gaps: newLeaderGapTally(h), lastWrites: map[int]time.Duration{}, answers: map[history.NodeID]*moments.Firsts{}}
	healed, polled := map[history.NodeID][]time.Duration{}, showsLeaders(h)
	for i := range h.Faults {
		f := &h.Faults[i]
		if f.Beside || f.Storm {
			continue
		}
		for _, node := range f.Nodes {
			healed[node] = append(healed[node], downtimeOf(f, node).To)
		}
		if slices.Contains(f.Nodes, f.LeaderBefore) {
			t.reigns = append(t.reigns, lastReign{Span{f.Start, unrivaledUntil(h, f)}, f, !polled})
		}
	}
	for node, times := range healed {
		t.answers[node] = moments.NewFirsts(times)
	}
	return t
}

// unrivaledUntil returns until when the leader that a fault hit is known to have had no successor, and its healing at the latest.
func unrivaledUntil(h *history.History, f *history.Fault) time.Duration {
	healed := max(f.Start, cmp.Or(downtimeOf(f, f.LeaderBefore).To, f.Active))
	for _, reign := range h.Meta.Reigns {
		if reign != nil && reign.At > f.Start && reign.Node != f.LeaderBefore {
			healed = min(healed, reign.At-1)
		}
	}
	followed := map[history.NodeID]time.Duration{} // when each member last said that it didn't lead
	for _, status := range h.StatusesBetween(f.Start, healed+pollMargin) {
		switch state := stateOf(status); {
		case status.Node == f.LeaderBefore, state == "silent":
		case state == "leader":
			return min(healed, max(f.Start, followed[status.Node]))
		default:
			followed[status.Node] = status.At
		}
	}
	for _, node := range h.Meta.Nodes {
		if node != f.LeaderBefore && len(followed) > 0 {
			healed = min(healed, max(f.Start, followed[node]))
		}
	}
	return healed
}

// add takes the next operation of any stage, in the order of the calls.
func (t *serviceTally) add(op *history.Op) {
	if op.Result.Outcome != history.OK || op.Result.Unasked {
		return
	}
	if firsts := t.answers[op.Answerer()]; firsts != nil {
		firsts.Add(op.Call, op.Return)
	}
	if !op.IsWrite() {
		return
	}
	t.gaps.addWrite(Span{op.Call, op.Return})
	for len(t.reigns) > 0 && t.reigns[0].To < op.Call {
		t.reigns = t.reigns[1:]
	}
	for _, reign := range t.reigns {
		if reign.From > op.Call {
			break
		}
		if reign.served(op) {
			t.lastWrites[reign.fault.ID] = op.Call
		}
	}
}

// served reports whether an acknowledged write is the old leader's.
func (r lastReign) served(op *history.Op) bool {
	if r.sole && op.Answerer() != r.fault.LeaderBefore {
		return false
	}
	laterTerm := r.fault.TermBefore > 0 && op.Result.Header.Term > r.fault.TermBefore
	return op.Return <= r.To && !laterTerm
}

// servedAgain returns when a member first served an operation that was sent after it was healed, or history.Forever.
func (t *serviceTally) servedAgain(node history.NodeID, healed time.Duration) time.Duration {
	if at, served := t.answers[node].After(healed); served {
		return at
	}
	return history.Forever
}
