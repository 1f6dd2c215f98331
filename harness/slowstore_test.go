package harness

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// slowStore puts one queue in front of all members. Like a real server, it also works on requests whose clients have given up.
type slowStore struct {
	capacity  int           // requests per second
	fastReads bool          // reads bypass the queue
	stallsAt  time.Duration // 0 = never

	now       func() time.Duration
	mu        sync.Mutex
	busyUntil time.Duration
	arrivals  []time.Duration
}

// enqueue returns how long a request waits.
func (s *slowStore) enqueue(req *history.Request) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	s.arrivals = append(s.arrivals, now)
	if s.stallsAt > 0 && now > s.stallsAt {
		return time.Hour
	}
	if s.fastReads && req.ReadOnly() {
		return 0
	}
	s.busyUntil = max(s.busyUntil, now) + time.Second/time.Duration(s.capacity)
	return s.busyUntil - now
}

type queuedClient struct {
	cluster.Client
	store *slowStore
}

func (c queuedClient) Do(ctx context.Context, req history.Request) history.Result {
	if sleep.For(ctx, c.store.enqueue(&req)) != nil {
		return history.Result{Error: history.DeadlineExceeded}
	}
	return c.Client.Do(ctx, req)
}

// run carries out a scenario in virtual time.
func (s *slowStore) run(t *testing.T, scenario *scenarios.Scenario) (h *history.History) {
	synctest.Test(t, func(t *testing.T) {
		plan, err := Resolve(scenario, "t")
		if err != nil {
			t.Fatal(err)
		}
		rec := history.NewRecorder(plan.Meta)
		c, err := memkv.New(memkv.Options{Nodes: 3, Seed: scenario.Seed, Since: rec.Now})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		rec.UpdateMeta(func(m *history.Meta) { m.Nodes, m.ElectionTimeout = c.Nodes, c.ElectionTimeout })
		dial := c.Dial
		s.now = rec.Now
		c.Dial = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
			client, err := dial(ctx, node)
			return queuedClient{client, s}, err
		}
		if err := Drive(t.Context(), live.New(c, plan, rec, slog.New(slog.DiscardHandler))); err != nil {
			t.Fatal(err)
		}
		h = rec.History()
	})
	return h
}

// demanding resembles the default run on a target file.
func demanding() *scenarios.Scenario {
	s := small("register", 3)
	s.Target.Name, s.Faults.Random, s.Faults.Overtime = "store.yaml", nil, time.Minute
	s.Load.Rate, s.Load.Clients.Most, s.Load.Duration, s.Load.Adaptive = 300, 1000, 24*time.Second, true
	s.Faults.At = []scenarios.Step{{T: 8 * time.Second, For: 3 * time.Second, Do: "pause", Target: "leader", Provoke: true}}
	s.Faults.Storm = scenarios.Storm{T: 14 * time.Second, Of: []string{"pause"}}
	return s
}

func expectNoFindings(t *testing.T, h *history.History) {
	t.Helper()
	for name, r := range judgeAll(h) {
		if r.Verdict == checker.Fail || r.Verdict == checker.Unknown {
			t.Errorf("%s: %s: %s", name, r.Verdict, r.Why)
		}
	}
}

func TestTheRateFollowsASlowStore(t *testing.T) {
	for _, store := range []*slowStore{{capacity: 20}, {capacity: 100}, {capacity: 20, fastReads: true}} {
		t.Run(fmt.Sprint(store.capacity, store.fastReads), func(t *testing.T) {
			h := store.run(t, demanding())
			expectNoFindings(t, h)
			if m := h.Meta; !m.RateLowered || m.RateLimit < float64(store.capacity)/5 {
				t.Errorf("lowered: %v, to %v/s", m.RateLowered, m.RateLimit)
			}
		})
	}
}

func TestFaultsDoNotLowerTheRate(t *testing.T) {
	s := demanding()
	s.Load.Rate = 100
	if m := (&slowStore{capacity: 10_000}).run(t, s).Meta; m.RateLimit > 0 || m.FloodedUntil > 0 {
		t.Errorf("limited to %v/s, flooded until %v", m.RateLimit, m.FloodedUntil)
	}
}

func TestAllRequestsShareTheUsersLimit(t *testing.T) {
	s, store := demanding(), &slowStore{capacity: 10_000}
	s.Load.Adaptive, s.Load.MaxRate = false, 10
	h := store.run(t, s)
	expectNoFindings(t, h)
	if h.Meta.RateLimit != 10 || h.Meta.RateLowered {
		t.Errorf("limited to %v/s, lowered: %v", h.Meta.RateLimit, h.Meta.RateLowered)
	}
	const requests = 70 // in five seconds, with room for jitter and a burst
	for i, at := range store.arrivals[requests:] {
		if took := at - store.arrivals[i]; took < 5*time.Second {
			t.Fatalf("%d requests within %v, until %v", requests, took, at)
		}
	}
}

func TestALimitedClosedLoopIsRecorded(t *testing.T) {
	s := small("register", 3)
	s.Load.Rate, s.Load.MaxRate, s.Faults = 0, 20, scenarios.Default().Faults
	if m := (&slowStore{capacity: 10_000}).run(t, s).Meta; m.RateLimit != 20 {
		t.Errorf("limited to %v/s, want 20/s", m.RateLimit)
	}
}

func TestOnlyAStoreThatWasNotFloodedIsAccused(t *testing.T) {
	s := demanding()
	s.Load.Rate, s.Load.Duration, s.Faults = 100, 20*time.Second, scenarios.Default().Faults
	stalled := (&slowStore{capacity: 20, stallsAt: 10 * time.Second}).run(t, s)
	if r := judgeAll(stalled)["recovery"]; r.Verdict != checker.Fail {
		t.Errorf("stalled: %s: %s", r.Verdict, r.Why)
	}
	s.Claims = make([]scenarios.Claim, 1) // any claim keeps the rate from being lowered
	flooded := (&slowStore{capacity: 20}).run(t, s)
	if r := judgeAll(flooded)["recovery"]; r.Verdict != checker.Unknown || flooded.Meta.RateLimit > 0 {
		t.Errorf("flooded, and limited to %v/s: %s: %s", flooded.Meta.RateLimit, r.Verdict, r.Why)
	}
}

func TestOvertimeAfterAStormKeepsALowRate(t *testing.T) {
	s := demanding()
	s.Load.Adaptive, s.Load.Rate = false, 1
	h := (&slowStore{capacity: 10_000}).run(t, s)
	plannedEnd, sent := h.Meta.LoadStart+s.Load.Duration, 0
	for _, op := range h.Ops {
		if op.Stage == history.Load && op.Due >= plannedEnd {
			sent++
		}
	}
	if overtime := h.Meta.LoadEnd - plannedEnd; sent == 0 || float64(sent) > overtime.Seconds()+1 {
		t.Errorf("%d operations in an overtime of %v, want 1/s", sent, overtime)
	}
}

func TestWrittenRequestsWaitForTheLimit(t *testing.T) {
	for field, line := range map[string]string{"requests": "p1 n1 put x %d", "program": "n1 put x %d"} {
		text := "version: 1\nload:\n  max-rate: 10/s\n  " + field + ":\n"
		for i := range 30 {
			text += "    - " + fmt.Sprintf(line, i) + "\n"
		}
		s, err := scenarios.Parse("limited.yaml", []byte(text), Names())
		if err != nil {
			t.Fatal(err)
		}
		ops := (&slowStore{capacity: 10_000}).run(t, s).Ops
		puts := slices.DeleteFunc(ops, func(op history.Op) bool { return op.Stage != history.Load })
		if len(puts) < 30 || puts[29].Call-puts[0].Call < 2*time.Second {
			t.Errorf("load.%s: got %v, want 30 requests in about 3 s", field, puts)
		}
	}
}
