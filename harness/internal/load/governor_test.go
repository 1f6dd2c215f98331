package load

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/harness/internal/watches"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// queueingStore admits one request at a time, and responds some time later.
type queueingStore struct {
	admission, latency time.Duration
	cold               time.Duration // is added to the latency during the first second
	slowdown           time.Duration // is added to it after five seconds
	stall              time.Duration // begins after five seconds

	began  time.Time
	mu     sync.Mutex
	freeAt time.Duration
}

func (s *queueingStore) Do(context.Context, history.Request) history.Result {
	s.mu.Lock()
	now := time.Since(s.began)
	s.freeAt = max(s.freeAt, now) + s.admission
	if now >= 5*time.Second {
		s.freeAt, s.stall = s.freeAt+s.stall, 0
	}
	wait := s.freeAt - now + s.latency
	s.mu.Unlock()
	if now < time.Second {
		wait += s.cold
	}
	if now >= 5*time.Second {
		wait += s.slowdown
	}
	<-time.After(wait)
	return history.Result{Outcome: history.OK}
}

func (*queueingStore) Close() error { return nil }

// Connections are only added while they raise the throughput, and the wait for one is blamed on whoever has caused it.
func TestConnectionsFollowTheNeed(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		store                  *queueingStore
		budget                 int
		minClients, maxClients int
		blamed                 string
	}{
		"it stalls":                  {&queueingStore{admission: ms / 10, latency: ms, stall: 2 * time.Second}, 0, 80, 80, "store"},
		"it is saturated":            {&queueingStore{admission: 2 * ms, latency: ms}, 0, 80, 160, "store"},
		"it is saturated, and cold":  {&queueingStore{admission: 2 * ms, latency: ms, cold: 400 * ms}, 0, 80, 320, "store"},
		"it becomes slower":          {&queueingStore{latency: ms, slowdown: 120 * ms}, 0, 120, 320, "Whitewater"},
		"it is far away":             {&queueingStore{latency: 200 * ms}, 0, 200, 640, "nobody"},
		"it is far away, and shared": {&queueingStore{latency: 200 * ms}, 80, 80, 80, "Whitewater"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c.store.began = time.Now()
			m := sendTo(t, c.store, "workload: puts", c.budget).Meta
			blamed := "Whitewater"
			if m.Waited == 0 {
				blamed = "nobody"
			} else if m.Congested == m.Waited {
				blamed = "store"
			}
			if clients := m.Clients + m.AddedClients; clients < c.minClients || clients > c.maxClients || blamed != c.blamed {
				t.Errorf("%s: %d clients, and %s is blamed; want %d to %d, and %s", name, clients, blamed, c.minClients, c.maxClients, c.blamed)
			}
		})
	}
}

// stuckWrites holds back writes from the fifth second until some time, and counts the requests that it has at once.
type stuckWrites struct {
	began          time.Time
	until          time.Duration
	mu             sync.Mutex
	open, mostOpen int
}

func (s *stuckWrites) Do(_ context.Context, req history.Request) history.Result {
	s.add(1)
	defer s.add(-1)
	wait := time.Millisecond
	if now := time.Since(s.began); !req.ReadOnly() && now >= 5*time.Second {
		wait = max(wait, s.until-now)
	}
	<-time.After(wait)
	return history.Result{Outcome: history.OK}
}

func (s *stuckWrites) add(requests int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open += requests
	s.mostOpen = max(s.mostOpen, s.open)
}

func (*stuckWrites) Close() error { return nil }

func TestStuckWritesDoNotHoldUpReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &stuckWrites{began: time.Now(), until: 8 * time.Second}
		h := sendTo(t, store, "workload: records, mix: {read: 1, write: 1}", 80)
		for _, op := range h.Ops {
			if op.Request.ReadOnly() && op.Call > op.Due {
				t.Fatalf("a read that was due at %v was sent at %v", op.Due, op.Call)
			}
		}
		if m := h.Meta; len(h.Ops) != 13_000 || store.mostOpen > 80 || m.Waited < 1000 || m.Congested != m.Waited {
			t.Errorf("%d operations, up to %d at once; %d waited, and %d because of the store", len(h.Ops), store.mostOpen, m.Waited, m.Congested)
		}
	})
}

func TestStuckWritesLeaveOnlyWritesUnsent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := sendTo(t, &stuckWrites{began: time.Now(), until: 14 * time.Second}, "workload: records, mix: {read: 1, write: 1}", 80).Meta
		if len(m.Unsent) == 0 || m.UnsentReads != nil || !slices.Equal(m.UnsentWrites[:5], m.Unsent[:5]) || m.UnsentWrites[4] < 400 {
			t.Errorf("unsent: %v, of which reads: %v, and writes: %v", m.Unsent, m.UnsentReads, m.UnsentWrites)
		}
	})
}

// sendTo sends 1,000 requests per second, each of which needs a connection. A budget of 0 means that the store is the run's own.
func sendTo(t *testing.T, store cluster.Client, workload string, budget int) *history.History {
	text := "version: 1\ntarget: {nodes: 1}\nload: {" + workload + ", rate: 1000/s, arrival: constant, clients: 8..4000, warmup: 3s, duration: 10s}"
	s, err := scenarios.Parse("governor", []byte(text), scenarios.Names{})
	if err != nil {
		t.Fatal(err)
	}
	plan, err := plans.Resolve(s, "run")
	if err != nil {
		t.Fatal(err)
	}
	c := &cluster.Cluster{Nodes: []history.NodeID{"n1"}, Dial: func(context.Context, history.NodeID) (cluster.Client, error) { return store, nil }}
	run := live.New(c, plan, history.NewRecorder(plan.Meta), slog.New(slog.DiscardHandler))
	run.ConnectionPerRequest = true
	if budget > 0 {
		run.Budget = storebudget.New(0)
		run.Budget.LimitConnections("n1", budget, false)
	}
	kind := Choose(run, watches.New(run))
	defer kind.Close()
	if err := kind.Open(t.Context(), t.Context()); err != nil {
		t.Fatal(err)
	}
	run.Begin(0)
	kind.Send(t.Context())
	return run.Rec.History()
}
