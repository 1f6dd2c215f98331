package harness

import (
	"context"
	"log/slog"
	"slices"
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

// The first fault waits for an election, so the second one is late. Only overtime lets it run, and ends soon after it.
func TestOvertimeLetsLateFaultsRun(t *testing.T) {
	s := small("register", 3)
	s.Load.Duration, s.Faults.Random = 4*time.Second, nil
	s.Faults.At = []scenarios.Step{
		{T: 2 * time.Second, For: 1500 * time.Millisecond, Do: "kill", Target: "all", Provoke: true},
		{T: 3500 * time.Millisecond, For: 400 * time.Millisecond, Do: "pause", Target: "leader", Provoke: true},
		{T: 3900 * time.Millisecond, For: 100 * time.Millisecond, Do: "kill", Target: "leader", Provoke: true},
	}
	if r := judgeAll(rehearse(t, s, ""))["activity"]; r.Verdict != checker.Unknown {
		t.Errorf("without overtime: %s: %s", r.Verdict, r.Why)
	}
	s.Faults.Overtime = time.Minute
	h := rehearse(t, s, "")
	if r := judgeAll(h)["activity"]; r.Verdict != checker.Pass {
		t.Errorf("with overtime: %s: %s", r.Verdict, r.Why)
	}
	if after := h.Meta.LoadEnd - h.Faults[2].End; after <= 0 || after > 5*time.Second {
		t.Errorf("the load ended %v after the last fault", after)
	}
}

// A lower rate in overtime would lower the run's throughput, for which the store isn't to blame.
func TestOvertimeKeepsThePlannedRate(t *testing.T) {
	s := small("register", 3)
	s.Load.Duration, s.Load.Rate, s.Faults.Random, s.Faults.Overtime = 2*time.Second, 400, nil, time.Minute
	s.Faults.At = []scenarios.Step{
		{T: time.Second, For: 900 * time.Millisecond, Do: "kill", Target: "all"},
		{T: 1900 * time.Millisecond, For: 100 * time.Millisecond, Do: "pause", Target: "leader"},
	}
	h := rehearse(t, s, "")
	plannedEnd, sent := h.Meta.LoadStart+s.Load.Duration, 0
	for _, op := range h.Ops {
		if op.Stage == history.Load && op.Call >= plannedEnd {
			sent++
		}
	}
	overtime := h.Meta.LoadEnd - plannedEnd
	if rate := float64(sent) / overtime.Seconds(); overtime <= 0 || rate < 300 || rate > 500 {
		t.Errorf("%d operations in an overtime of %v, want about 400/s", sent, overtime)
	}
}

func TestOvertimeIsOnlyUsedIfNeeded(t *testing.T) {
	s := small("register", 3)
	s.Load.Duration, s.Faults.Random, s.Faults.Overtime = 2*time.Second, nil, time.Minute
	if m := rehearse(t, s, "").Meta; m.LoadEnd-m.LoadStart != s.Load.Duration {
		t.Errorf("the load took %v", m.LoadEnd-m.LoadStart)
	}
	s.Load.Rate = 5
	if r := judgeAll(rehearse(t, s, ""))["activity"]; r.Verdict != checker.Pass {
		t.Errorf("a load with too few operations didn't go on: %s", r.Why)
	}
}

// Clients that hold their locks for long get few answers. The store serves them, so the load waits longer than it would for a dead one.
func TestOvertimeWaitsForASlowLoad(t *testing.T) {
	s := small("lock", 3)
	s.Load.Duration, s.Faults.Random, s.Faults.Overtime = time.Second, nil, time.Minute
	s.Load.Clients.N, s.Load.Clients.PerNode, s.Load.Hold = 1, false, 1200*time.Millisecond
	const forADeadStore = 8 * time.Second
	h := rehearse(t, s, "")
	if r, took := judgeAll(h)["activity"], h.Meta.LoadEnd-h.Meta.LoadStart; r.Verdict != checker.Pass || took <= s.Load.Duration+forADeadStore {
		t.Errorf("after %v: %s: %s", took, r.Verdict, r.Why)
	}
}

// flakyClient loses the answer to the second read, which is the first one after the test of its connection.
type flakyClient struct {
	cluster.Client
	reads chan struct{}
}

func (c flakyClient) Do(ctx context.Context, req history.Request) history.Result {
	if c.reads <- struct{}{}; len(c.reads) == 2 {
		return history.Result{Error: "connection reset"}
	}
	return c.Client.Do(ctx, req)
}

// One follower never answers a request for its status. The final reads still go through the others, and those that fail are repeated.
func TestFinalReadsDoWithoutAStuckMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := small("register", 3)
		s.Load.Duration, s.Faults.Random = 2*time.Second, nil
		plan, err := Resolve(s, "t")
		if err != nil {
			t.Fatal(err)
		}
		rec := history.NewRecorder(plan.Meta)
		c, err := memkv.New(memkv.Options{Nodes: 3, Seed: 3, Since: rec.Now})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		status, dial := c.Status, c.Dial
		stuck := slices.DeleteFunc(slices.Clone(c.Nodes), func(n history.NodeID) bool { return n == status(t.Context(), n).Leader })[0]
		c.Status = func(ctx context.Context, n history.NodeID) history.Status {
			s := status(ctx, n)
			s.Up = n != stuck
			return s
		}
		plan.Dial = dial
		c.Dial = func(ctx context.Context, n history.NodeID) (cluster.Client, error) {
			client, err := dial(ctx, n)
			return flakyClient{client, make(chan struct{}, 1000)}, err
		}
		if err := Drive(t.Context(), live.New(c, plan, rec, slog.New(slog.DiscardHandler))); err != nil {
			t.Fatal(err)
		}
		ops, lost := rec.History().Ops, 0
		for i, op := range ops {
			if op.Stage != history.Final || op.Result.Outcome == history.OK {
				continue
			}
			lost++
			if op.Node == stuck || !slices.ContainsFunc(ops[i:], func(later history.Op) bool {
				return later.Node == op.Node && later.Request.Key == op.Request.Key && later.Result.Outcome == history.OK
			}) {
				t.Errorf("the read of %s at %s wasn't repeated", op.Request.Key, op.Node)
			}
		}
		if lost != 2 {
			t.Errorf("%d members were read, want 2", lost)
		}
	})
}
