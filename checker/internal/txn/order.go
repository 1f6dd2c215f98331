package txn

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// graph makes the graph of all that is known of the transactions' order, except that real time orders them.
func (c *check) graph() *graph {
	g := &graph{first: slices.Repeat([]int32{none}, len(c.txns)), edges: make([]edge, 0, 3*len(c.micros))}
	for i := range c.versions {
		v, x := int32(i), &c.versions[i]
		if x.writer < 0 {
			continue
		}
		for txn := range c.readers(v) {
			g.add(step{from: x.writer, to: txn, kind: wr, version: v})
		}
		if x.past != none {
			c.replaced(g, x.past, v, false)
		}
	}
	c.registers(g)
	last := map[history.Process]int32{}
	for _, m := range c.micros {
		p := c.txns[m.txn].process
		if before, ok := last[p]; ok && c.returned(before) <= c.txns[m.txn].call {
			g.add(step{from: before, to: m.txn, kind: process, version: none})
		}
		last[p] = m.txn
	}
	return g
}

// replaced adds that transactions that saw a version come before the writer of a later one.
func (c *check) replaced(g *graph, old, later int32, timed bool) {
	x, by := &c.versions[old], c.versions[later].writer
	if x.writer == several {
		return
	}
	if x.writer != none {
		g.add(step{from: x.writer, to: by, kind: ww, version: later, timed: timed})
	}
	for txn := range c.readers(old) {
		g.add(step{from: txn, to: by, kind: rw, version: later, timed: timed})
	}
}

// returned is when the transaction was over for certain: never, if no answer came.
func (c *check) returned(txn int32) time.Duration {
	if c.txns[txn].unknown {
		return verdict.Forever
	}
	return c.txns[txn].back
}

// zone is what the operations that saw a version say of its time (Gibbons and Korach, "Testing Shared Memories", 1997).
type zone struct {
	version     int32
	there       time.Duration // when the first of them had returned
	asked       time.Duration // when the last of them was called
	first, last int32
}

func (c *check) zone(v int32) zone {
	z := zone{version: v, there: math.MaxInt64, asked: -1, first: none, last: none}
	see := func(txn int32) {
		if back := c.returned(txn); back < z.there {
			z.there, z.first = back, txn
		}
		if call := c.txns[txn].call; call > z.asked {
			z.asked, z.last = call, txn
		}
	}
	if x := &c.versions[v]; x.writer >= 0 {
		see(x.writer)
	} else {
		z.there = -1 // the key's absence at first
	}
	for txn := range c.readers(v) {
		see(txn)
	}
	return z
}

// registers adds what real time shows of the order of each register's versions: one that was there before another one was last asked for
// is the older of the two. Otherwise, an operation would have seen a version that had been replaced.
func (c *check) registers(g *graph) {
	zones := make([][]zone, len(c.keys))
	for v := range c.versions {
		x := &c.versions[v]
		if first := x.value == "" && x.writer == none; !c.keys[x.key].list && (first || x.writer >= 0 && !x.inner) {
			zones[x.key] = append(zones[x.key], c.zone(int32(v)))
		}
	}
	for _, all := range zones {
		slices.SortStableFunc(all, func(a, b zone) int { return cmp.Compare(a.there, b.there) })
		for _, z := range all {
			if z.there < 0 {
				continue
			}
			at := sort.Search(len(all), func(i int) bool { return all[i].there >= z.asked })
			for newest := time.Duration(-1); at > 0 && all[at-1].there >= newest; at-- { // still older ones come before z by way of these
				old := all[at-1]
				// Each of two versions seems older than the other if one was read again after it had been replaced. Then only the first order
				// counts, and the late read contradicts it.
				if late := old.there > z.there && old.asked > z.there; late || old.version == z.version {
					continue
				}
				newest = max(newest, old.asked)
				if old.version != c.versions[z.version].past {
					c.replaced(g, old.version, z.version, true)
				}
			}
		}
	}
}

// cycles finds transactions that no order explains.
func (c *check) cycles(ctx context.Context, g *graph) {
	due := make([]time.Duration, len(c.txns)) // when a transaction, or one that comes after it, had returned first
	g.components(func(group []int32) {
		for _, t := range group {
			due[t] = c.returned(t)
		}
		if ctx.Err() != nil {
			return
		}
		if len(group) > 1 {
			c.contradiction(c.gravest(g, group))
			return
		}
		t := group[0]
		soonest, call := due[t], c.txns[t].call
		for i := g.first[t]; i != none; i = g.edges[i].next {
			soonest = min(soonest, due[g.edges[i].to])
		}
		if soonest >= call {
			due[t] = soonest
			return
		}
		// Any cycle that needs real time has a shorter one that needs it once.
		steps, _ := g.lightest(t, func(n int32) bool { return c.returned(n) < call }, func(n int32) bool { return due[n] < call })
		c.contradiction(append(steps, step{from: steps[len(steps)-1].to, to: t, kind: real, version: none}))
	})
}

// searched bounds the transactions that are looked at to find the gravest cycle of a group.
const searched = 1 << 18

// gravest returns the gravest cycle of a group of transactions that lead to each other.
func (c *check) gravest(g *graph, group []int32) (best []step) {
	within := map[int32]bool{}
	for _, t := range group {
		within[t] = true
	}
	least := int64(math.MaxInt64)
	for i, home := range group {
		if i > 0 && i*len(group) > searched {
			c.limit(fmt.Sprintf("%d transactions contradict each other: the isolation level may be lower than these examples show", len(group)))
			break
		}
		steps, weight := g.lightest(home, func(n int32) bool { return n == home }, func(n int32) bool { return within[n] })
		if weight < least {
			best, least = steps, weight
		}
	}
	return best
}
