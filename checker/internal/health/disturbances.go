package health

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/moments"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
)

// disturbance is a time in which a member can't be expected to serve.
type disturbance struct {
	period
	fault *history.Fault // nil = its process wasn't running
}

// disturbances are those of each member.
type disturbances map[history.NodeID]*moments.Index[disturbance]

// longestBackoff limits how long a fault's effect may outlast it. TCP and most clients double the time between attempts to reconnect, so
// the next attempt can be as far away as the outage was long.
const longestBackoff = 2 * time.Minute

func disturbancesIn(h *history.History) disturbances {
	all := map[history.NodeID][]disturbance{}
	for i := range h.Faults {
		f := &h.Faults[i]
		parts := []period{{f.Start, verdict.Forever}}
		switch {
		case faultnames.IsProgress(f.Name):
			continue
		case f.MayRemain():
		case f.Does(history.Storms), f.Storm && f.Does(history.Slows): // neither ends a connection by itself
			parts = outsideProgressChecks(h, period{f.Start, f.End})
		default:
			parts[0].to = f.End + min(f.End-f.Start, longestBackoff)
		}
		for _, node := range disturbedBy(f, h.Meta.Nodes) {
			for _, part := range parts {
				all[node] = append(all[node], disturbance{part, f})
			}
		}
	}
	down := map[history.NodeID]bool{}
	for _, s := range h.Statuses {
		switch own := all[s.Node]; {
		case down[s.Node]:
			own[len(own)-1].to = s.At
		case s.State != "running":
			all[s.Node] = append(own, disturbance{period: period{s.At, s.At}})
		}
		down[s.Node] = s.State != "running"
	}
	for node, still := range down {
		if still {
			all[node][len(all[node])-1].to = verdict.Forever
		}
	}
	return indexDisturbances(all)
}

func indexDisturbances(lists map[history.NodeID][]disturbance) disturbances {
	all := disturbances{}
	for node, list := range lists {
		slices.SortStableFunc(list, func(a, b disturbance) int { return cmp.Compare(a.from, b.from) })
		all[node] = moments.NewIndex(list, func(d *disturbance) (from, to time.Duration) { return d.from, d.to })
	}
	return all
}

// disturbedBy returns the members that a fault may keep from serving. In doubt, that is all of them.
func disturbedBy(f *history.Fault, members []history.NodeID) []history.NodeID {
	switch {
	case len(f.Nodes) == 0 && f.Error != "": // it found no target
		return nil
	case len(f.Nodes) == 0,
		f.MayDo(history.Fills, history.Writes, history.Removes, history.Replaces, history.ResetsTerms),
		f.Does(history.CutsLinks) && !f.Does(history.Isolates, history.Splits): // links between other members may be cut, too, as by a script
		return members
	case f.Does(history.Splits) && 2*len(f.Nodes) > len(members):
		return without(members, f.Nodes)
	}
	return slices.DeleteFunc(slices.Clone(members), func(n history.NodeID) bool {
		return !slices.Contains(f.Nodes, n) && !slices.Contains(f.Nodes, history.ProxyOf(n))
	})
}

// calm returns the longest parts of a period in which the same members, at least so many of them, are undisturbed. Parts may overlap.
func (all disturbances) calm(within period, members []history.NodeID, least int) (parts []calmPeriod) {
	starts := []time.Duration{within.from}
	for _, node := range members {
		for d := range all[node].Between(within.from, within.to) {
			if within.from < d.to && d.to < within.to {
				starts = append(starts, d.to)
			}
		}
	}
	slices.Sort(starts)
	for _, from := range slices.Compact(starts) {
		var ends []time.Duration
		for _, node := range members {
			ends = append(ends, min(all.next(node, from), within.to))
		}
		part := calmPeriod{period: period{from, slices.Sorted(slices.Values(ends))[len(members)-least]}}
		for i, node := range members {
			if ends[i] >= part.to {
				part.members = append(part.members, node)
			}
		}
		if part.to > part.from {
			parts = append(parts, part)
		}
	}
	return parts
}

// calmPeriod is a time in which nothing disturbs some members.
type calmPeriod struct {
	period
	members []history.NodeID
}

// next returns the first moment from a given one on at which a member is disturbed.
func (all disturbances) next(node history.NodeID, from time.Duration) time.Duration {
	for d := range all[node].Between(from+1, verdict.Forever) {
		return max(d.from, from)
	}
	return verdict.Forever
}

// faultyButHeard reports whether a fault struck a member during a period that leaves it able to send messages to the others.
func (all disturbances) faultyButHeard(node history.NodeID, during period) bool {
	return slices.ContainsFunc(slices.Collect(all[node].Between(during.from, during.to)), func(d *disturbance) bool {
		f := d.fault
		if f == nil || d.to <= during.from || d.from >= during.to {
			return false
		}
		return !f.Does(history.Kills, history.Freezes, history.Isolates, history.Splits) || strings.HasPrefix(f.Shape, "one-way") ||
			f.Does(history.Slows, history.BreaksDisk, history.Starves)
	})
}

func anyDamaged(h *history.History, nodes []history.NodeID, at time.Duration) bool {
	return slices.ContainsFunc(nodes, func(node history.NodeID) bool { return damaged(h, node, at) })
}

// damaged reports whether an earlier fault of its disk may keep a member from working. If the disk only failed, that ends with the process
// that saw the errors, or when that process has served again.
func damaged(h *history.History, node history.NodeID, at time.Duration) bool {
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
		failed := f.Does(history.BreaksDisk) && slices.Contains(f.Nodes, node)
		return f.Start <= at && (f.MayDamage(node) || failed && !(f.Revived && f.End <= at) && !gaveUp(h, f, node))
	})
}

// gaveUp reports whether a member exited because of a fault, and no other fault can have started it again before that one was healed.
func gaveUp(h *history.History, f history.Fault, node history.NodeID) bool {
	starts := func(other history.Fault) bool {
		return other.ID != f.ID && other.Does(history.Kills) && slices.Contains(other.Nodes, node) && other.Start <= f.End && other.End >= f.Start
	}
	return !slices.ContainsFunc(h.Faults, starts) && slices.ContainsFunc(h.Evidence, func(e history.Evidence) bool {
		return e.Node == node && slices.ContainsFunc(e.Exits, func(x history.Exit) bool { return f.Ends(node, x.At) })
	})
}
