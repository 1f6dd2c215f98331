package summary_test

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// A store serves 100 puts a second for 20 s, except that a checkpoint stops the load from 5 s to 9 s.
func TestACheckpointCountsForNobody(t *testing.T) {
	const from, to = 6 * time.Second, 10 * time.Second
	h := &history.History{Meta: history.Meta{Open: true, LoadStart: time.Second, LoadEnd: 21 * time.Second}}
	h.Faults = []history.Fault{{Name: "checkpoint", Storm: true, TookEffect: true, Start: from, Active: from, Heal: to, End: to}}
	for due := h.Meta.LoadStart; due < h.Meta.LoadEnd; due += 10 * time.Millisecond {
		if due < from || due >= to {
			h.Ops = append(h.Ops, history.Op{
				ID: len(h.Ops), Request: history.Request{Kind: history.Put}, Result: history.Result{Outcome: history.OK},
				Due: due, Call: due, Return: due + time.Millisecond,
			})
		}
	}
	for expr, want := range map[string]claims.Verdict{
		"availability >= 75%":      claims.Met,
		"availability >= 85%":      claims.Inconclusive,
		"unavailable.max < 5ms":    claims.Inconclusive,
		"unavailable.max < 1s":     claims.Inconclusive,
		"write_gap.max < 5s":       claims.Met,
		"sustained >= 50/s":        claims.Inconclusive,
		"p99 < 1s":                 claims.Inconclusive,
		"write.max{10s..20s} < 1s": claims.Met,
	} {
		s := summary.Summarise(h, nil, summary.Options{Claims: claim(t, expr)})
		if c := s.Claims[0]; c.Verdict != want {
			t.Errorf("%s is %s at %s, want %s: %s", expr, c.Verdict, c.ShowValue(), want, c.Why)
		}
	}
	if c := summary.Summarise(h, nil, summary.Options{Claims: claim(t, "sustained >= 100/s")}).Claims[0]; !strings.Contains(c.Why, "checkpoints") {
		t.Errorf("%s is %s: %s", c.Expr, c.Verdict, c.Why)
	}
	s := summary.Summarise(h, nil, summary.Options{})
	for name, want := range map[string]string{"unavailable.max": "≤ 4.01 s", "all.rate": "≥ 80/s", "all.error_rate": "≥ 0 %"} {
		if got, _ := s.Document().Measure(name); got.String() != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}
	if math.Abs(s.PlannedRate-100) > .1 {
		t.Errorf("the planned rate is %g", s.PlannedRate)
	}
}

func TestPostLoadFaultsChangeNoLeader(t *testing.T) {
	for purpose, want := range map[string]claims.Verdict{history.ForcesElection: claims.Met, "": claims.Missed} {
		h, err := history.ParseHistory(`meta nodes=(n1) load-start=1s load-end=5s
			status n1 [1s] up running leader=n1 term=1
			status n1 [5.8s] up running leader=n1 term=1
			status n1 [6s] down killed
			status n1 [8.8s] down killed
			status n1 [9s] up running leader=n1 term=2
			status n1 [9.2s] up running leader=n1 term=2`)
		if err != nil {
			t.Fatal(err)
		}
		h.Faults = []history.Fault{{Name: "kill", Nodes: h.Meta.Nodes, Purpose: purpose, TookEffect: true, Start: 5500 * time.Millisecond, End: 7 * time.Second}}
		for _, expr := range []string{"leader_changes == 0", "leader_gap.max < 500ms"} {
			if c := summary.Summarise(h, nil, summary.Options{Claims: claim(t, expr)}).Claims[0]; c.Verdict != want {
				t.Errorf("with the purpose %q, %s is %s at %s: %s", purpose, expr, c.Verdict, c.ShowValue(), c.Why)
			}
		}
	}
}
