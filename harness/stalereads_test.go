package harness

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// lagging is a store whose members only show the writes that are old enough.
type lagging struct {
	mu     sync.Mutex
	writes []laggingWrite
}

type laggingWrite struct {
	at time.Time
	kv history.KV
}

type laggingClient struct {
	*lagging
	lag time.Duration
}

func (c laggingClient) Close() error { return nil }

func (c laggingClient) Do(_ context.Context, r history.Request) history.Result {
	time.Sleep(time.Millisecond) // in virtual time
	c.mu.Lock()
	defer c.mu.Unlock()
	result := history.Result{Outcome: history.OK}
	if r.Kind == history.Put {
		c.writes = append(c.writes, laggingWrite{time.Now(), history.KV{Key: r.Key, Value: r.Value}})
		return result
	}
	for _, w := range c.writes {
		if w.kv.Key == r.Key && time.Since(w.at) >= c.lag {
			result.KVs = []history.KV{w.kv}
		}
	}
	return result
}

// If a store only has stale reads, an old value at the end is only a lost write if it stays.
func TestFinalReadsOfStaleStore(t *testing.T) {
	for _, c := range []struct {
		story string
		lags  [3]time.Duration
		want  string
	}{
		{"the followers are behind", [3]time.Duration{0, 8 * time.Second, 20 * time.Second}, ""},
		{"all members agree on old values at first", [3]time.Duration{9 * time.Second, 9 * time.Second, 9 * time.Second}, ""},
		{"one member never gets the writes", [3]time.Duration{0, 0, time.Hour}, "found absent at n3"},
		{"no member has them", [3]time.Duration{time.Hour, time.Hour, time.Hour}, "found absent at n"},
	} {
		s := scenarios.Default()
		s.Load.Workloads, s.Load.Mix, s.Load.Consistency = []string{"register"}, map[string]int{"read": 1, "write": 1}, "s"
		s.Seed, s.Load.Rate, s.Load.Duration, s.Faults.Random = 1, 50, 2*time.Second, nil
		results := judgeAll(driveLagging(t, s, c.lags))
		got := results["durable"]
		if (got.Verdict == checker.Pass) != (c.want == "") || !strings.Contains(got.Why, c.want) || results["linearizable"].Verdict == checker.Fail {
			t.Errorf("%s: %v: %s; linearizable: %s", c.story, got.Verdict, got.Why, results["linearizable"].Why)
		}
	}
}

func driveLagging(t *testing.T, s *scenarios.Scenario, lags [3]time.Duration) (h *history.History) {
	synctest.Test(t, func(t *testing.T) {
		plan, err := Resolve(s, "t")
		if err != nil {
			t.Fatal(err)
		}
		store, nodes := new(lagging), []history.NodeID{"n1", "n2", "n3"}
		plan.NoRanges, plan.Meta.Nodes = true, nodes
		c := &cluster.Cluster{
			Nodes: nodes, Leaderless: true, StaleReads: true,
			Status: func(context.Context, history.NodeID) history.Status { return history.Status{Up: true} },
			Dial: func(_ context.Context, node history.NodeID) (cluster.Client, error) {
				return laggingClient{store, lags[node[1]-'1']}, nil
			},
		}
		rec := history.NewRecorder(plan.Meta)
		if err := Drive(t.Context(), live.New(c, plan, rec, slog.New(slog.DiscardHandler))); err != nil {
			t.Fatal(err)
		}
		h = rec.History()
	})
	return h
}
