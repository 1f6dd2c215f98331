package verdict

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Lag is an open watch that lacks a change, which the same member has delivered to its observer.
type Lag struct {
	Watch *history.Watch
	Event *history.Event // the first that it lacks
	By    *history.Watch // the observer
	At    time.Duration  // when the observer had it
}

// Lagging returns the load's watches that were open until the end and lack changes.
func Lagging(h *history.History) (all []Lag) {
	seen := map[history.NodeID][]Lag{}
	for i := range h.Watches {
		w := &h.Watches[i]
		if w.Purpose != "load" || w.Error != "" || w.Compacted != 0 || len(w.Responses) == 0 {
			continue
		}
		if seen[w.Node] == nil {
			seen[w.Node] = observed(h, w.Node)
		}
		next, from := following(w)
		changes := seen[w.Node]
		first, _ := slices.BinarySearchFunc(changes, next, func(c Lag, rev int64) int { return cmp.Compare(c.Event.KV.Mod, rev) })
		for _, c := range changes[first:] {
			if c.At >= from && w.Wants(c.Event) {
				c.Watch = w
				all = append(all, c)
				break
			}
		}
	}
	return all
}

// observed returns what a member's observers delivered, by revision.
func observed(h *history.History, node history.NodeID) []Lag {
	changes := []Lag{} // not nil, because nil stands for a member that wasn't looked at
	for i := range h.Watches {
		w := &h.Watches[i]
		if w.Purpose != "observer" || w.Node != node {
			continue
		}
		for j := range w.Responses {
			for k := range w.Responses[j].Events {
				changes = append(changes, Lag{By: w, At: w.Responses[j].At, Event: &w.Responses[j].Events[k]})
			}
		}
	}
	slices.SortStableFunc(changes, func(a, b Lag) int { return cmp.Compare(a.Event.KV.Mod, b.Event.KV.Mod) })
	return changes
}

// following returns the revision from which on a watch still has to deliver changes. A watch from now on owes only those that
// came after its creation.
func following(w *history.Watch) (next int64, from time.Duration) {
	next = w.Start
	for i := range w.Responses {
		r := &w.Responses[i]
		switch {
		case r.Created && w.Start == 0:
			next, from = max(next, r.Header.Revision+1), r.At
		case len(r.Events) > 0:
			next = max(next, r.Events[len(r.Events)-1].KV.Mod+1)
		case r.Progress:
			next = max(next, r.Header.Revision+1)
		}
	}
	return next, from
}
