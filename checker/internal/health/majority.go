package health

import (
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// period is the time from one moment up to another.
type period struct{ from, to time.Duration }

// overlap returns how much of the time between two moments lies in the periods, which are in order and don't overlap each other.
func overlap(periods []period, from, to time.Duration) (all time.Duration) {
	for _, p := range periods[sort.Search(len(periods), func(i int) bool { return periods[i].to > from }):] {
		if p.from >= to {
			break
		}
		all += max(0, min(p.to, to)-max(p.from, from))
	}
	return all
}

// withoutMajority are the times in which faults, one or several together, left no majority of members that could work
// with each other, or none of it that clients could reach: no client could be served then, and that was intended. Only faults
// that saw their own effect count, and only in a history that says who the members are.
func withoutMajority(h *history.History) (all []period) {
	var changes []time.Duration
	var later, active []*history.Fault
	for i := range h.Faults {
		if f := &h.Faults[i]; f.TookEffect && len(h.Meta.Nodes) > 0 {
			later, changes = append(later, f), append(changes, f.Start, verdict.FaultEnd(*f))
		}
	}
	slices.Sort(changes)
	for i := 1; i < len(changes); i++ {
		p, n := period{changes[i-1], changes[i]}, len(all)
		for len(later) > 0 && later[0].Start <= p.from {
			active, later = append(active, later[0]), later[1:]
		}
		active = slices.DeleteFunc(active, func(f *history.Fault) bool { return verdict.FaultEnd(*f) < p.to })
		switch {
		case p.from == p.to || served(h.Meta.Nodes, active):
		case n > 0 && all[n-1].to == p.from:
			all[n-1].to = p.to
		default:
			all = append(all, p)
		}
	}
	return all
}

// served reports whether clients could be served while these faults were active.
func served(members []history.NodeID, faults []*history.Fault) bool {
	able, reached := members, members
	for _, f := range faults {
		if f.Does(history.Fills, history.Storms) {
			return false
		}
		switch {
		case f.Does(history.Kills, history.Freezes, history.StallsDisk, history.Isolates, history.Removes):
			able = without(able, f.Nodes)
		case f.Does(history.Splits) && len(f.Nodes) > len(members)/2: // the smaller part can't work
			able = without(able, without(members, f.Nodes))
		case f.Does(history.Splits):
			able = without(able, f.Nodes)
		}
		if f.Does(history.Hides) {
			reached = slices.DeleteFunc(without(reached, f.Nodes), func(n history.NodeID) bool { return slices.Contains(f.Nodes, history.ProxyOf(n)) })
		}
	}
	return len(able) > len(members)/2 && len(without(reached, without(reached, able))) > 0
}

// without are the first nodes but for the second.
func without(nodes, others []history.NodeID) []history.NodeID {
	return slices.DeleteFunc(slices.Clone(nodes), func(n history.NodeID) bool { return slices.Contains(others, n) })
}
