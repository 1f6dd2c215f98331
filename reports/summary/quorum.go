package summary

import (
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// longestQuorum returns the length of the longest part of a span in which the faults left a quorum.
func (t *faultTally) longestQuorum(h *history.History, span Span) (longest time.Duration) {
	for from := span.From; from < span.To; {
		lost := t.quorumLoss(h, from, span.To)
		longest, from = max(longest, min(lost.From, span.To)-from), lost.To
	}
	return longest
}

// quorumLoss returns the first span that begins between two times and in which overlapping faults leave no quorum. If there is none, both
// of its ends are history.Forever. What members wait for in that span isn't their own recovery.
func (t *faultTally) quorumLoss(h *history.History, from, until time.Duration) Span {
	type outage struct {
		node   history.NodeID
		killed bool
		Span
	}
	var outages []outage
	for f := range t.all.Between(from, until) {
		if verdict.FaultEnd(*f) <= from || !f.TookEffect || !f.Does(history.Kills, history.Freezes, history.CutsLinks) {
			continue
		}
		for _, node := range f.Nodes {
			outages = append(outages, outage{node, f.Does(history.Kills), downtimeOf(f, node)})
		}
	}
	hasQuorum := func(at time.Duration) bool {
		down := map[history.NodeID]bool{}
		for _, o := range outages {
			if o.From <= at && at < o.To {
				down[o.node] = true
			}
		}
		return 2*len(down) < len(h.Meta.Nodes)
	}
	lost := Span{history.Forever, history.Forever}
	for _, o := range outages {
		if at := max(from, o.From); at <= until && !hasQuorum(at) {
			lost.From = min(lost.From, at)
		}
	}
	for _, o := range outages {
		if o.To <= lost.From || !hasQuorum(o.To) {
			continue
		}
		if o.killed { // it can't vote while it starts
			o.To = firstAnswer(h, o.node, o.To)
		}
		lost.To = min(lost.To, o.To)
	}
	return lost
}

// firstAnswer returns when a member first answered a poll from some moment on, or that moment if it never did.
func firstAnswer(h *history.History, node history.NodeID, from time.Duration) time.Duration {
	for _, status := range h.StatusesBetween(from, history.Forever) {
		if status.Node == node && status.Up {
			return status.At
		}
	}
	return from
}
