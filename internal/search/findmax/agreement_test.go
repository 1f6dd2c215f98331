package findmax

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// randomArrivals returns 20 s of an open loop of 50 reads a second, on a store that serves one at a time.
func randomArrivals(seed uint64, serviceTime time.Duration) *history.History {
	const start, end = time.Second, 21 * time.Second
	h := &history.History{Meta: history.Meta{Nodes: []history.NodeID{"n1"}, LoadStart: start, LoadEnd: end, Rate: 50}}
	rng := rand.New(rand.NewPCG(seed, 1))
	var free time.Duration
	for due := start; due < end; due += time.Duration(rng.ExpFloat64() * float64(20*time.Millisecond)) {
		free = max(free, due) + serviceTime
		h.Ops = append(h.Ops, history.Op{
			ID: len(h.Ops), Process: history.Process(len(h.Ops)), Node: "n1", Stage: history.Load, Due: due, Call: due, Return: free,
			Request: history.Request{Kind: history.Get, Key: "x"}, Result: history.Result{Outcome: history.OK},
		})
	}
	return h
}

// firstStep returns the first step of a search at 50/s, and its run. The run is judged by its stored scenario, as on a worker.
func firstStep(t *testing.T, h *history.History, check checker.Verdict) (step, *reports.Summary) {
	t.Helper()
	s := scenarios.Default()
	s.Load.Rate, s.Claims = 50, nil
	search, err := New(s)
	if err != nil {
		t.Fatal(err)
	}
	job, _ := search.Next()
	stored, err := scenarios.Parse("scenario.yaml", job.Scenario.YAML(), scenarios.Names{})
	if err != nil {
		t.Fatal(err)
	}
	stated, err := harness.ParseClaims(stored.Claims)
	if err != nil {
		t.Fatal(err)
	}
	sum := reports.Summarise(h, []checker.Result{{Checker: "linearizable", Verdict: check}}, reports.Options{Claims: stated})
	if err := search.Record(campaign.Result{Job: job, Summary: sum}); err != nil {
		t.Fatal(err)
	}
	return search.knee.Steps[0], sum
}

// The search counts a step as its run's report does, however the random arrivals fall.
func TestStepsAgreeWithTheirReports(t *testing.T) {
	for serviceTime, want := range map[time.Duration]int{time.Millisecond: reports.ExitPass, 25 * time.Millisecond: reports.ExitClaim} {
		for seed := range uint64(10) {
			st, sum := firstStep(t, randomArrivals(seed, serviceTime), checker.Pass)
			if sum.Exit != want || st.Met != (want == reports.ExitPass) || st.Unclear || st.Verdict != sum.Verdict {
				t.Errorf("%v, seed %d: the run is %s (%s), and the step %+v", serviceTime, seed, sum.Verdict, sum.Reason, st)
			}
		}
	}
}

func TestAStepThatNoCheckJudgedIsNotMet(t *testing.T) {
	st, sum := firstStep(t, randomArrivals(1, time.Millisecond), checker.Skipped)
	if sum.Exit != reports.ExitUnknown || st.Met || !st.Unclear {
		t.Errorf("the run is %s, and the step %+v", sum.Verdict, st)
	}
}

func TestAStoreThatDiesLateMissesItsStep(t *testing.T) {
	h := randomArrivals(1, time.Millisecond)
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Due > 17*time.Second {
			op.Result, op.Return = history.Result{Error: history.DeadlineExceeded}, op.Call+5*time.Second
		}
	}
	if st, sum := firstStep(t, h, checker.Pass); sum.Exit != reports.ExitClaim || st.Met {
		t.Errorf("the run is %s (%s), and the step %+v", sum.Verdict, sum.Reason, st)
	}
}
