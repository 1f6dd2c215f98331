package inventory

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

const (
	// leastThings and leastBytes are how much more than in calm times is a leak.
	leastThings, leastBytes = 6, 128 << 10
	// pooled is how many connections a member may keep with each other one, in both directions together. If a goroutine waits for input
	// from each, they may be in use or in a pool, and mostWatched may be there. That is the default size of the pools in net/http.
	pooled, mostWatched = 8, 100
	// leastSteps is between how many of the inventories it must have grown.
	leastSteps = 3
)

// Leaks reports whether some growth is a leak.
func Leaks(g *history.Growth) bool {
	least, step, steps := int64(leastThings), int64(1), 0
	if g.What == Memory {
		least, step = leastBytes, leastBytes/16 // the profile only has samples
	}
	for i := 1; i < len(g.Counts); i++ {
		if g.Counts[i]-g.Counts[i-1] >= step {
			steps++
		}
	}
	return steps >= leastSteps && g.Counts[len(g.Counts)-1]-g.Calm >= least
}

// Ledger has the inventories of a run. The zero value has none.
type Ledger struct {
	calm  map[kind]int64 // the most that a member had before the load
	taken map[history.NodeID][]Inventory
}

// Add takes an inventory during the load. The first one of each member must be from before it.
func (l *Ledger) Add(member history.NodeID, inv Inventory) {
	if l.taken == nil {
		l.calm, l.taken = map[kind]int64{}, map[history.NodeID][]Inventory{}
	}
	for k, h := range inv.held {
		if len(l.taken[member]) == 0 {
			l.calm[k] = max(l.calm[k], h.total())
		}
	}
	l.taken[member] = append(l.taken[member], inv)
}

// Leaks compares the last inventories with the earlier ones. data is how much memory the run's writes can explain.
func (l *Ledger) Leaks(last map[history.NodeID]Inventory, data int64) (all []*history.Growth) {
	for _, member := range slices.Sorted(maps.Keys(last)) {
		for k, h := range last[member].held {
			g := &history.Growth{Node: member, What: k.what, Name: k.name, Calm: l.calm[k], Counts: l.countsOf(member, k, last[member])}
			switch k.what {
			case Memory:
				g.Calm += data + l.releasedBeside(member, k, last[member])
			case sockets:
				others := int64(len(last) - 1)
				g.Calm = max(g.Calm, min(last[member].watched, mostWatched*others)) + pooled*others
			case Files:
				g.Calm = onOthers(member, k, last)
			}
			if Leaks(g) {
				for _, call := range slices.DeleteFunc(slices.Clone(h.stack), func(call string) bool { return strings.HasPrefix(call, "runtime.") }) {
					g.Stack = append(g.Stack, short(call))
				}
				all = append(all, g)
			}
		}
	}
	slices.SortFunc(all, func(a, b *history.Growth) int {
		return cmp.Or(strings.Compare(a.What, b.What), strings.Compare(a.Name, b.Name), cmp.Compare(a.Node, b.Node))
	})
	return all
}

// Followed returns how many of the members with a last inventory have enough earlier ones to show a leak.
func (l *Ledger) Followed(last map[history.NodeID]Inventory) (n int) {
	for member := range last {
		if len(l.taken[member]) >= leastSteps {
			n++
		}
	}
	return n
}

// countsOf returns how much of what a member has in the end it already had at each inventory.
func (l *Ledger) countsOf(member history.NodeID, k kind, last Inventory) (counts []int64) {
	for _, inv := range l.taken[member] {
		var had int64
		if h := inv.held[k]; h != nil && (inv.process == last.process || k.what == Files) {
			for id, amount := range last.held[k].items {
				had += min(amount, h.items[id])
			}
		}
		counts = append(counts, had)
	}
	counts = append(counts, last.held[k].total())
	for i := len(counts) - 2; i >= 0; i-- { // what was released in between isn't the same
		counts[i] = min(counts[i], counts[i+1])
	}
	return counts
}

// releasedBeside returns how much memory the other functions of a kind's package had before the load, and no longer have. A buffer that one
// function replaces may have been made by another one, and that is no growth.
func (l *Ledger) releasedBeside(member history.NodeID, k kind, last Inventory) (released int64) {
	if len(l.taken[member]) == 0 {
		return 0
	}
	pkg, _, _ := strings.Cut(k.name, ".")
	for other, before := range l.taken[member][0].held {
		if other.what == Memory && other != k && strings.HasPrefix(other.name, pkg+".") {
			released += max(0, before.total()-last.held[other].total())
		}
	}
	return released
}

// onOthers returns how many files of a kind a member may have. If all members have some, they are the store's data.
func onOthers(member history.NodeID, k kind, last map[history.NodeID]Inventory) (most int64) {
	usual := true
	for other, inv := range last {
		if other != member {
			most, usual = max(most, inv.held[k].total()), usual && inv.held[k] != nil
		}
	}
	if usual {
		return last[member].held[k].total()
	}
	return most
}
