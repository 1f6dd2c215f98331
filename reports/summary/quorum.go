package summary

import (
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// quorumLoss returns the first moment, between two times, at which overlapping faults leave no quorum; history.Forever if there is none.
// What members then wait for isn't their own recovery.
func quorumLoss(h *history.History, from, until time.Duration) time.Duration {
	type outage struct {
		node history.NodeID
		Span
	}
	var outages []outage
	for i := range h.Faults {
		f := &h.Faults[i]
		if f.Start > until || verdict.FaultEnd(*f) <= from || !f.TookEffect || !f.Does(history.Kills, history.Freezes, history.CutsLinks) {
			continue
		}
		for _, node := range f.Nodes {
			outages = append(outages, outage{node, downtimeOf(f, node)})
		}
	}
	lost := history.Forever
	for _, candidate := range outages {
		at, down := max(from, candidate.From), map[history.NodeID]bool{}
		for _, o := range outages {
			if o.From <= at && at < o.To {
				down[o.node] = true
			}
		}
		if at <= until && 2*len(down) >= len(h.Meta.Nodes) {
			lost = min(lost, at)
		}
	}
	return lost
}
