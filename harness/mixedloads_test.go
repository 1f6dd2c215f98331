package harness

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// mixedLoad returns a scenario of 12 s without faults, with some more fields of its load.
func mixedLoad(t *testing.T, fields string) *scenarios.Scenario {
	t.Helper()
	const form = "{ version: 1, seed: 3, target: { direct: true }, load: { duration: 12s, warmup: 0s, arrival: constant, %s } }"
	s, err := scenarios.Parse("mixed.yaml", fmt.Appendf(nil, form, fields), Names())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// clientByKind takes one time for reads, and another for writes.
type clientByKind struct {
	cluster.Client
	read, write time.Duration
}

func (c clientByKind) Do(ctx context.Context, r history.Request) history.Result {
	switch r.Kind {
	case history.Get:
		time.Sleep(c.read)
	case history.Put:
		time.Sleep(c.write)
	}
	return c.Client.Do(ctx, r)
}

// runMixed runs a scenario in virtual time on a store whose reads and writes take so long, and judges some claims.
func runMixed(t *testing.T, s *scenarios.Scenario, read, write time.Duration, stated ...string) (h *history.History, sum *reports.Summary) {
	driver := withClients("slow", func(client cluster.Client) cluster.Client { return clientByKind{client, read, write} })
	options := reports.Options{Planned: plans.Expected(s.Load), PlannedFor: plans.ExpectedFor(s.Load)}
	for _, expr := range stated {
		c, err := claims.Parse(expr)
		if err != nil {
			t.Fatal(err)
		}
		options.Claims = append(options.Claims, c)
	}
	synctest.Test(t, func(t *testing.T) {
		r, err := Run(t.Context(), Config{Scenario: s, Driver: driver, Store: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		h = r.History
	})
	return h, reports.Summarise(h, nil, options)
}

func expectVerdicts(t *testing.T, sum *reports.Summary, want ...claims.Verdict) {
	t.Helper()
	for i, c := range sum.Claims {
		if c.Verdict != want[i] {
			t.Errorf("%s is %s at %s, want %s: %s", c.Expr, c.Verdict, c.ShowValue(), want[i], c.Why)
		}
	}
}

// Only a figure with operations of the closed loop is judged like a closed loop's, whether the claim names its workload or not.
func TestAClosedLoopBesideAnOpenOne(t *testing.T) {
	s := mixedLoad(t, `workload: [reads, puts], rate: "reads=0,puts=20/s", clients: reads=2`)
	h, sum := runMixed(t, s, 50*time.Millisecond, time.Millisecond,
		"all.sustained{workload=puts} >= 20/s", "write.sustained >= 20/s", "all.sustained >= 20/s", "all.sustained{workload=reads} >= 20/s",
		"all.max{workload=puts} < 40ms", "all.p50{workload=reads} < 40ms", "all.max{2s..8s, n2, workload=puts} < 40ms", "all.max{workload=ranges} < 1s")
	expectVerdicts(t, sum, claims.Met, claims.Met, claims.Inconclusive, claims.Inconclusive, claims.Met, claims.Missed, claims.Met, claims.Inconclusive)
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Stage == history.Load && h.Meta.InClosedLoop(op) != (op.Request.Kind == history.Get) {
			t.Fatalf("%s is attributed to the wrong workload", op)
		}
	}
	if d := sum.Document(); d.Loop != "mixed" || d.ByWorkload["reads"].Clients != 2 || d.ByWorkload["puts"].Ops["write"].OK != 240 {
		t.Errorf("the loop is %s, and the workloads are %+v", d.Loop, d.ByWorkload)
	}
}

// A workload that is far behind its plan takes no clients from another one, and its unsent operations aren't counted against that.
func TestAStalledWorkloadHoldsUpNoOther(t *testing.T) {
	s := mixedLoad(t, `workload: [reads, puts], rate: "reads=60/s,puts=200/s", clients: "reads=3..300,puts=3..30"`)
	_, sum := runMixed(t, s, 200*time.Millisecond, 3*time.Second, "read.max < 250ms", "read.availability == 100%", "all.sustained{workload=reads} >= 60/s")
	expectVerdicts(t, sum, claims.Met, claims.Met, claims.Met)
	if lines := sum.Document().ByWorkload; lines["reads"].Unsent != 0 || lines["puts"].Unsent < 2000 {
		t.Errorf("the workloads are %+v", lines)
	}
	if unsent := sum.Latency.Workloads[1].Latency("write", latency.All, latency.Due).Unanswered(); unsent < 2000 {
		t.Errorf("only %d unsent writes count for the latency of their workload", unsent)
	}
}

// Under a limit for all requests, the closed loop gets what the open one leaves.
func TestAClosedLoopYieldsToAnOpenOne(t *testing.T) {
	s := mixedLoad(t, `workload: [reads, puts], rate: "reads=0,puts=20/s", max-rate: 50/s, keys: { key-space: 5 }`)
	_, sum := runMixed(t, s, time.Millisecond, time.Millisecond)
	if lines := sum.Document().ByWorkload; lines["puts"].Ops["write"].OK != 240 || lines["reads"].Achieved > 35 {
		t.Errorf("the workloads are %+v", lines)
	}
}

// Workloads with a total end together, and several generators send what one would.
func TestOwnRatesWithATotalAndGenerators(t *testing.T) {
	s := mixedLoad(t, `workload: [reads, puts], rate: "90/s,puts=10/s", total: 500, keys: { key-space: 10 }`)
	for _, generators := range []int{1, 2} {
		counts := make([]int, 3)
		for _, op := range together(t, s, "", generators, 0).Ops {
			if op.Stage == history.Load {
				counts[op.Workload]++
			}
		}
		if !slices.Equal(counts, []int{0, 450, 50}) {
			t.Errorf("with %d generators, the workloads have sent %v", generators, counts)
		}
	}
}

// The seed decides when an open loop's operations are due, however fast the closed loop beside it runs.
func TestTheSeedDecidesTheOpenLoopOfAMixedLoad(t *testing.T) {
	s := mixedLoad(t, `workload: [reads, puts], rate: "reads=0,puts=20/s", clients: reads=1`)
	s.Load.Arrival = "poisson"
	dueTimes := func(read time.Duration) (all []time.Duration) {
		h, _ := runMixed(t, s, read, time.Millisecond)
		for i := range h.Ops {
			if op := &h.Ops[i]; op.Stage == history.Load && !h.Meta.InClosedLoop(op) {
				all = append(all, op.Due-h.Meta.LoadStart)
			}
		}
		slices.Sort(all)
		return all
	}
	if fast, slow := dueTimes(50*time.Millisecond), dueTimes(time.Second); len(fast) == 0 || !slices.Equal(fast, slow) {
		t.Errorf("%d operations were due beside fast reads, and %d others beside slow ones", len(fast), len(slow))
	}
}
