package harness

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestACorrectStorePassesItsTrials(t *testing.T) {
	for seed := range uint64(3) {
		s := stormy(seed + 1)
		s.Faults.Storm.Trials, s.Load.Rate = true, 8 // so few operations must be enough for the quiet phase
		h := rehearse(t, s, "")
		for name, r := range judgeAll(h) {
			if r.Verdict == checker.Fail || r.Verdict == checker.Unknown || name == "availability" && r.Verdict != checker.Pass {
				t.Errorf("seed %d: %s: %s: %s", seed+1, name, r.Verdict, r.Why)
			}
		}
		withoutAll := func(f history.Fault) bool { return f.Name == "progress" && len(f.Nodes) == 2 }
		if !slices.ContainsFunc(h.Faults, withoutAll) {
			t.Errorf("seed %d: no progress was required while a member was away", seed+1)
		}
	}
}

// slowLinks tells whether any delay is active.
type slowLinks struct {
	cluster.Network
	slow atomic.Bool
}

func (n *slowLinks) Delay(from, to history.NodeID, delay, jitter time.Duration) error {
	n.slow.Store(delay > 0)
	return n.Network.Delay(from, to, delay, jitter)
}

// rejectingWrites is the client of a store that rejects all writes while a condition holds.
type rejectingWrites struct {
	cluster.Client
	while func() bool
}

func (c rejectingWrites) Do(ctx context.Context, req history.Request) history.Result {
	if !req.ReadOnly() && c.while() {
		return history.Result{Outcome: history.Fail, Error: "not enough replicas"}
	}
	return c.Client.Do(ctx, req)
}

// slowLinkBug gives a store a bug that only shows while its links are slow.
type slowLinkBug func(c *cluster.Cluster, isSlow func() bool, now func() time.Duration)

const forever = time.Hour

func commitsNothing(until time.Duration) slowLinkBug {
	return func(c *cluster.Cluster, isSlow func() bool, now func() time.Duration) {
		dial := c.Dial
		c.Dial = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
			client, err := dial(ctx, node)
			return rejectingWrites{client, func() bool { return isSlow() && now() < until }}, err
		}
	}
}

func followersAreStuck(until time.Duration) slowLinkBug {
	return func(c *cluster.Cluster, isSlow func() bool, now func() time.Duration) {
		status := c.Status
		c.Status = func(ctx context.Context, node history.NodeID) history.Status {
			s := status(ctx, node)
			if s.Leader != node && s.Up && isSlow() && now() < until {
				s.Applied, s.Index = 1, 1
			}
			return s
		}
	}
}

func reportsNoIndex(c *cluster.Cluster, isSlow func() bool, _ func() time.Duration) {
	status := c.Status
	c.Status = func(ctx context.Context, node history.NodeID) history.Status {
		s := status(ctx, node)
		if isSlow() {
			s.Applied = 0
		}
		return s
	}
}

// These stores work again as soon as their links are fast, so only a check before the healing can find their bugs.
func TestProgressIsRequiredBeforeHealing(t *testing.T) {
	stall, stuck := []slowLinkBug{commitsNothing(forever)}, []slowLinkBug{followersAreStuck(forever)}
	slowButInTime := []slowLinkBug{commitsNothing(14 * time.Second), followersAreStuck(38*time.Second + 37*time.Millisecond)}
	for _, c := range []struct {
		name, delay, ending string
		bugs                []slowLinkBug
		change              func(*scenarios.Scenario)
		check, want         string // "" = no check may fail
		gap                 string // of the progress check; "" = it has none
		blocks              bool
	}{
		{name: "a stall", delay: "5ms", ending: "progress", bugs: stall, check: "availability", want: "no write succeeded", gap: "committed no write", blocks: true},
		{name: "a stuck follower", delay: "5ms", ending: "progress", bugs: stuck, check: "recovery", want: "is behind the leader", gap: "didn't get", blocks: true},
		{name: "a late write, and late followers", delay: "1ms..2ms", ending: "progress", bugs: slowButInTime},
		{name: "followers that can't be seen", delay: "5ms", ending: "progress", bugs: []slowLinkBug{reportsNoIndex}, gap: "add status.applied"},
		{name: "a stall that a checkpoint heals", delay: "5ms", ending: "checkpoint", bugs: stall},
		{name: "a stall with very slow links", delay: "900ms", ending: "progress", bugs: stall, gap: "over a tenth", blocks: true},
		{name: "a stall without probes", delay: "5ms", ending: "progress", bugs: stall, gap: "1 of 1 progress check required no progress, because no-probes", blocks: true,
			change: func(s *scenarios.Scenario) { s.Faults.NoProbes = true }},
		{name: "a stall after many writes", delay: "25ms", ending: "progress", bugs: stall, gap: "may explain", blocks: true,
			change: func(s *scenarios.Scenario) { s.Load.Rate = 1000 }},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := stormy(1)
			s.Load.Duration, s.Faults.Storm = 6*time.Second, scenarios.Storm{}
			s.Faults.At = []scenarios.Step{
				{T: 3 * time.Second, For: time.Second, Do: "delay", Target: "all", Shape: c.delay, Storm: true, Stays: true},
				{T: 4 * time.Second, For: time.Second / 10, Do: c.ending, Storm: true},
			}
			if c.change != nil {
				c.change(s)
			}
			h := runWithSlowLinkBugs(t, s, c.bugs)
			for name, r := range judgeAll(h) {
				if failed := r.Verdict == checker.Fail; failed != (name == c.check) || failed && !strings.Contains(r.Why, c.want) {
					t.Errorf("%s: %s: %s: %s", c.name, name, r.Verdict, r.Why)
				}
			}
			entry := history.Coverage{}
			for _, recorded := range h.Meta.Coverage {
				if strings.HasPrefix(recorded.Name, history.CoversProgress) {
					entry = *recorded
				}
			}
			if !strings.Contains(entry.Gap, c.gap) || entry.Short() != (c.gap != "") || entry.Blocks() != c.blocks {
				t.Errorf("%s: the progress check has recorded %+v", c.name, entry)
			}
		})
	}
}

func runWithSlowLinkBugs(t *testing.T, s *scenarios.Scenario, bugs []slowLinkBug) *history.History {
	plan, err := Resolve(s, "")
	if err != nil {
		t.Fatal(err)
	}
	rec := history.NewRecorder(plan.Meta)
	store, err := memkv.New(memkv.Options{Nodes: 3, Seed: 1, Since: rec.Now})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	rec.UpdateMeta(func(m *history.Meta) {
		m.Target, m.Nodes, m.ElectionTimeout = memkv.Driver.Name, store.Nodes, store.ElectionTimeout
	})
	links := &slowLinks{Network: store.Network}
	store.Network = links
	for _, plant := range bugs {
		plant(store, links.slow.Load, rec.Now)
	}
	if err := Drive(t.Context(), live.New(store, plan, rec, slog.New(slog.DiscardHandler))); err != nil {
		t.Fatal(err)
	}
	return rec.History()
}
