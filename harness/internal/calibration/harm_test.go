package calibration_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

func onTerminal(t *testing.T, s *summary.Summary) string {
	t.Helper()
	var text strings.Builder
	if err := terminal.WriteResult(&text, s, terminal.Style{}); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestClaimsDecideAnOutage(t *testing.T) {
	recorded := recordedHistory(t, "redis")
	for _, test := range []struct {
		from  time.Duration
		claim string
		exit  int
	}{
		{5 * time.Second, "error_rate < 1%", summary.ExitClaim},
		{5 * time.Second, "read.p90 < 1s", summary.ExitClaim},
		{5 * time.Second, "unavailable.max < 10s", summary.ExitClaim},
		{5 * time.Second, "unavailable.max < 20s", summary.ExitPass},
		{5 * time.Second, "read.p50{25s..40s} < 1s", summary.ExitUnknown}, // it says nothing about the outage
		{26 * time.Second, "unavailable.max < 20s", summary.ExitUnknown},  // the outage outlasts the load
	} {
		h := harmed(recorded, inWindow(test.from, 15*time.Second, reject))
		if s := summaryFor(t, h, checkHealth(t, h), test.claim); s.Exit != test.exit {
			t.Errorf("%+v: %s: %s", test, s.Verdict, s.Reason)
		}
	}
}

func TestAnOutageOfOurOwnMissesNoClaim(t *testing.T) {
	h := harmed(recordedHistory(t, "redis"), inWindow(5*time.Second, 15*time.Second, reject))
	h.Meta.ClientFaultKinds = append(h.Meta.ClientFaultKinds, history.ClientGone)
	if s := summaryFor(t, h, checkHealth(t, h), "error_rate < 1%"); s.Exit != summary.ExitUnknown {
		t.Errorf("%s: %s", s.Verdict, s.Reason)
	}
}

func TestClaimsAboutAPartOfTheLoad(t *testing.T) {
	h := harmed(recordedHistory(t, "etcd"), inWindow(20*time.Second, 10*time.Second, func(op *history.Op) {
		if op.Node == "n2" {
			op.Return = op.Due + 3*time.Second
		}
	}))
	for expr, want := range map[string]claims.Verdict{
		"read.max{n1, 15s..40s} < 2s":        claims.Met,
		"read.max{member=n2, 15s..40s} < 2s": claims.Missed,
		"read.max{n2, 31s..40s} < 2s":        claims.Met,
		"read.max{n2} < 2s":                  claims.Missed,
		"read.max{n9} < 2s":                  claims.Inconclusive,
		"members.memory.max{n3} < 9GB":       claims.Met,
		"members.memory.max{n9} < 9GB":       claims.Inconclusive,
		"read.max{31s..60s} < 2s":            claims.Inconclusive,
		"read.max{15s..60s} < 2s":            claims.Missed,
	} {
		if got := summaryFor(t, h, nil, expr).Claims[0]; got.Verdict != want {
			t.Errorf("%s is %s at %s, want %s: %s", expr, got.Verdict, got.ShowValue(), want, got.Why)
		}
	}
}

// withStuckLeader returns a run in which the members keep following a leader that serves nothing during its fault.
func withStuckLeader(t *testing.T, length time.Duration, effects ...history.Effect) *history.History {
	h := recordedHistory(t, "etcd")
	fault := &h.Faults[0]
	fault.Effects, fault.Heal, fault.End = effects, fault.Active+length, fault.Active+length
	for i := range h.Statuses {
		s := &h.Statuses[i]
		*s = history.Status{At: s.At, Node: s.Node, Up: true, State: "running", Leader: fault.LeaderBefore, Term: fault.TermBefore}
	}
	return harmed(h, inWindow(fault.Start-h.Meta.LoadStart, length, timeOut))
}

func TestAStuckLeaderIsAResult(t *testing.T) {
	for length, says := range map[time.Duration]string{14 * time.Second: "untested  availability", 26 * time.Second: "~ availability"} {
		h := withStuckLeader(t, length, history.StallsDisk)
		s := summaryFor(t, h, checkHealth(t, h))
		if text := onTerminal(t, s); s.Exit != summary.ExitPass || !strings.Contains(text, says) || !strings.Contains(text, "~ activity") {
			t.Errorf("a stalled disk for %s:\n%s", length, text)
		}
		if s := summaryFor(t, h, checkHealth(t, h), "failover.max < 5s"); s.Exit != summary.ExitClaim {
			t.Errorf("no failover for %s: %s: %s", length, s.Verdict, s.Reason)
		}
		// These are the nearest real bugs: a silent leader must be replaced, and a slow one must keep serving.
		for _, effect := range []history.Effect{history.Freezes, history.Slows} {
			h = withStuckLeader(t, length, effect)
			if s := summaryFor(t, h, checkHealth(t, h)); s.Exit == summary.ExitPass {
				t.Errorf("an outage of %s passes with a fault that %s the leader", length, effect)
			}
		}
	}
}

func TestLostWritesAreCounted(t *testing.T) {
	for _, lossy := range []bool{false, true} {
		h := recordedHistory(t, "redis")
		h.Meta.Lossy = lossy
		summarize := func() *summary.Summary {
			return summaryFor(t, h, checker.Judge(t.Context(), h, []string{"linearizable", "durable"}, checker.Limits{}), "lost_writes == 0")
		}
		if got := summarize().Claims[0].Verdict; (got == claims.Met) == lossy || got == claims.Missed {
			t.Errorf("lossy: %t, without a loss: the claim is %s", lossy, got)
		}
		// Three reads of a retired key become writes that its final reads don't show.
		first := h.Ops[slices.IndexFunc(h.Ops, func(op history.Op) bool { return op.Stage == history.Load })]
		for i, left := len(h.Ops)-1, 3; left > 0; i-- {
			if op := &h.Ops[i]; op.Stage == history.Load && op.Request.Kind == history.Get {
				op.Request = history.Request{Kind: history.Put, Key: first.Request.Key, Value: strings.Repeat("x", left)}
				op.Result = history.Result{Outcome: history.OK}
				left--
			}
		}
		s := summarize()
		text := onTerminal(t, s)
		if c := s.Claims[0]; c.Verdict != claims.Missed || c.Value != 3 || strings.Contains(text, "lost at least 3 acknowledged writes") != lossy {
			t.Errorf("lossy: %t:\n%s", lossy, text)
		}
	}
}

func TestOnlyRequestedGapsAreNews(t *testing.T) {
	h := recordedHistory(t, "etcd")
	h.Meta.ElectionTimeout = 10 * time.Second // the run is too short for a stall of such a store
	for _, chosen := range [][]string{nil, {"availability"}} {
		s := summary.Summarise(h, checkHealth(t, h), summary.Options{Chosen: chosen})
		if text := onTerminal(t, s); len(s.Untested()) != 1 || strings.Contains(text, "untested") != (chosen != nil) {
			t.Errorf("with the checks %q, the gaps are %q:\n%s", chosen, s.Untested(), text)
		}
	}
}

func TestAMemberWithoutUsagePreventsAPass(t *testing.T) {
	h := recordedHistory(t, "etcd")
	for _, s := range h.Statuses {
		if s.Node == "n2" && s.Usage != nil {
			*s.Usage = history.Usage{From: s.Usage.From, To: s.Usage.To}
		}
	}
	if c := summaryFor(t, h, nil, "members.memory.max < 9GB").Claims[0]; c.Verdict != claims.Inconclusive || !strings.Contains(c.Why, "n2") {
		t.Errorf("the claim is %s: %s", c.Verdict, c.Why)
	}
}

func TestAShortPauseWithoutFailoverCounts(t *testing.T) {
	h := recordedHistory(t, "etcd")
	last, at := h.Statuses[len(h.Statuses)-1], h.Meta.LoadStart+20*time.Second
	h.Meta.ElectionTimeout = 5 * time.Second
	h.Faults = append(h.Faults, history.Fault{
		ID: 1, Name: "pause", Effects: []history.Effect{history.Freezes}, Nodes: []history.NodeID{last.Leader}, TookEffect: true,
		LeaderBefore: last.Leader, TermBefore: last.Term, Start: at, Active: at, Heal: at + 4*time.Second, End: at + 4*time.Second,
	})
	for expr, want := range map[string]claims.Verdict{"failover.max < 3s": claims.Missed, "failover.max < 5s": claims.Met} {
		if c := summaryFor(t, h, nil, expr).Claims[0]; c.Verdict != want {
			t.Errorf("%s is %s at %s: %s", expr, c.Verdict, c.ShowValue(), c.Why)
		}
	}
}
