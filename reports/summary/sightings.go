package summary

import (
	"cmp"
	"iter"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// sightings returns the members' statuses in order, and among them one for each end of a time in which a fault kept a member down. Polls
// alone would notice that late, or miss it.
func sightings(h *history.History) iter.Seq[*history.Status] {
	return func(yield func(*history.Status) bool) {
		added := downSightings(h)
		for i := range h.Statuses {
			for ; len(added) > 0 && added[0].At < h.Statuses[i].At; added = added[1:] {
				if !yield(&added[0]) {
					return
				}
			}
			if !yield(&h.Statuses[i]) {
				return
			}
		}
	}
}

// downSightings returns the statuses that the faults imply, in order.
func downSightings(h *history.History) (all []history.Status) {
	for i := range h.Faults {
		f := &h.Faults[i]
		for _, turn := range f.Downtimes {
			if turn.To > turn.From { // it may have taken most of that time to shut down
				all = append(all, history.Status{At: turn.To, Node: turn.Node, State: "stopped"})
			}
		}
		for _, node := range f.Nodes {
			if state := stateUnder(h, f, node); state != "" {
				all = append(all, history.Status{At: verdict.FaultBegin(*f), Node: node, State: state})
				all = append(all, history.Status{At: f.Heal, Node: node, State: state})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b history.Status) int { return cmp.Compare(a.At, b.At) })
	return all
}

// stateUnder returns the state in which a fault kept a target from when it took effect until it was healed, or "" if it may have run.
func stateUnder(h *history.History, f *history.Fault, node history.NodeID) string {
	keepsDown := f.Does(history.Kills, history.Freezes) && !f.Does(history.Finishes, history.Slows) && len(f.Downtimes) == 0
	if !keepsDown || !f.TookEffect || f.Heal <= verdict.FaultBegin(*f) {
		return ""
	}
	state := "killed"
	if f.Does(history.Freezes) {
		state = "paused"
	}
	for _, status := range h.StatusesBetween(verdict.FaultBegin(*f)+1, f.Heal-1) {
		switch {
		case status.Node != node:
		case isDown(&status):
			state = status.State
		default:
			return ""
		}
	}
	return state
}

// isDown reports whether a member's process is known not to run.
func isDown(s *history.Status) bool { return s.State != "" && s.State != "running" }
