package survey

import (
	"context"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/simulation/inventory"
)

const (
	// inventoriesOfLoad is how many are taken during the planned load. Overtime gets as many again.
	inventoriesOfLoad = 5
	inventoryTimeout  = 200 * time.Millisecond
	// Members get at least shortestQuiet to release what they hold, because Go's HTTP clients close idle connections after 90 s. They also get the
	// time of their own timers up to inventory.LongestTimer, because a long poll may only end with one of those.
	shortestQuiet = 100 * time.Second
	// Memory is only looked at while the log has grown by fewer than mostEntries. Each of those may explain bytesPerEntry, and each value
	// copiesOfValue times its size.
	mostEntries, bytesPerEntry, copiesOfValue = 128, 1 << 10, 4
)

// LeakSearch follows what the members hold. A nil one does nothing.
type LeakSearch struct {
	take    inventory.Taker
	cluster *cluster.Cluster
	ledger  inventory.Ledger
	timers  map[string]time.Duration
	applied uint64 // before the load; 0 = memory isn't looked at
	entries uint64 // since then
	stop    func()
}

// SearchLeaks takes the first inventories, and goes on during a load of some length.
func SearchLeaks(ctx context.Context, take inventory.Taker, c *cluster.Cluster, length time.Duration) *LeakSearch {
	s := &LeakSearch{take: take, cluster: c, timers: map[string]time.Duration{}}
	s.applied = s.highestEntry(ctx)
	note := func(ctx context.Context) {
		all := s.all(ctx)
		for _, node := range c.Nodes {
			if inv, answered := all[node]; answered {
				s.ledger.Add(node, inv)
			}
		}
	}
	note(ctx)
	s.stop = parallel.Start(ctx, func(ctx context.Context) {
		for i := 0; i < 2*inventoriesOfLoad && sleep.For(ctx, length/inventoriesOfLoad) == nil; i++ {
			note(ctx)
		}
	})
	return s
}

// highestEntry returns the last one that a member has applied, or 0 if none says.
func (s *LeakSearch) highestEntry(ctx context.Context) (highest uint64) {
	for _, node := range s.cluster.Nodes {
		ctx, cancel := context.WithTimeout(ctx, inventoryTimeout)
		highest = max(highest, s.cluster.Status(ctx, node).Applied)
		cancel()
	}
	return highest
}

// all returns the inventories of the members that answer.
func (s *LeakSearch) all(ctx context.Context) map[history.NodeID]inventory.Inventory {
	if s.applied > 0 {
		s.entries = max(s.entries, max(s.highestEntry(ctx), s.applied)-s.applied)
		if s.entries >= mostEntries {
			s.applied = 0
		}
	}
	all := map[history.NodeID]inventory.Inventory{}
	for _, node := range s.cluster.Nodes {
		ctx, cancel := context.WithTimeout(ctx, inventoryTimeout)
		if inv, answered := s.take(ctx, string(node), s.applied > 0); answered {
			all[node] = inv
			for function, after := range inv.Timers {
				s.timers[function] = max(s.timers[function], after)
			}
		}
		cancel()
	}
	return all
}

// quietTime returns how long members get to release what they hold.
func (s *LeakSearch) quietTime() time.Duration {
	quiet := shortestQuiet
	for _, after := range s.timers {
		if after <= inventory.LongestTimer {
			quiet = max(quiet, after+time.Second)
		}
	}
	return quiet
}

// Finish waits until nothing seems to have leaked, or the members have had their time, and records what is left. All clients must be gone.
func (s *LeakSearch) Finish(ctx context.Context, rec *history.Recorder) {
	if s == nil {
		return
	}
	s.stop()
	h := rec.History()
	if h.Meta.Converged == 0 || slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return f.MayRemain() }) {
		return // members that wait for another one rightly hold on to their work
	}
	data := int64(s.entries) * bytesPerEntry
	for i := range h.Ops {
		r := &h.Ops[i].Request
		verdict.EachPut(r, func(put verdict.Pair) { data += copiesOfValue * int64(len(put.Key)+len(put.Value)) })
		if r.Kind == history.Call && len(h.Ops[i].Result.Keys) > 0 { // it may have written any amount
			s.applied = 0
		}
	}
	for wait, waited := 100*time.Millisecond, time.Duration(0); sleep.For(ctx, wait) == nil; wait = min(2*waited+time.Second, s.quietTime()-waited) {
		last := s.all(ctx)
		leaks := s.ledger.Leaks(last, data)
		waited += wait
		if len(leaks) == 0 || waited >= s.quietTime() {
			rec.UpdateMeta(func(m *history.Meta) { m.Inventoried, m.Growth = s.ledger.Followed(last), leaks })
			return
		}
	}
}
