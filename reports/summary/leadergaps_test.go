package summary

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

func summariseWith(t *testing.T, h *history.History, exprs ...string) *Summary {
	t.Helper()
	var stated []claims.Claim
	for _, expr := range exprs {
		c, err := claims.Parse(expr)
		if err != nil {
			t.Fatal(err)
		}
		stated = append(stated, c)
	}
	return Summarise(h, nil, Options{Claims: stated})
}

// calmCluster records three members that follow n1 for 15 s.
func calmCluster() *history.History {
	h := killedLeader(rand.New(rand.NewPCG(1, 0)), 0, 0)
	h.Faults = nil
	for i, s := range h.Statuses {
		h.Statuses[i] = history.Status{At: s.At, Node: s.Node, Up: true, State: "running", Leader: "n1", Term: 1}
	}
	return h
}

// mute makes members leave their polls unanswered while they run.
func mute(h *history.History, during Span, nodes ...history.NodeID) {
	for i, s := range h.Statuses {
		if slices.Contains(nodes, s.Node) && s.State == "running" && s.At >= during.From && s.At < during.To {
			h.Statuses[i] = history.Status{At: s.At, Node: s.Node, State: "running"}
		}
	}
}

func TestLeaderGapAndFailoverBracketTheTruth(t *testing.T) {
	for seed := range uint64(120) {
		rng := rand.New(rand.NewPCG(seed, 0))
		draw := func(most time.Duration) time.Duration { return time.Duration(rng.Int64N(int64(most))) }
		truth, writes, muted := draw(5*time.Second), seed%2 == 0, seed%3 == 0
		h := killedLeader(rng, truth, 0)
		h.Faults[0].Start -= draw(time.Second) // the leader serves until it is killed
		if writes {
			addWrites(h, Span{modelStrike, modelStrike + truth})
		}
		if from := draw(5 * time.Second); muted {
			mute(h, Span{from, from + draw(2*time.Second)}, h.Meta.Nodes[rng.IntN(3):]...)
		}
		f := Summarise(h, nil, Options{}).Faults[0]
		for name, got := range map[string]Span{"leader gap": {f.LeaderGapAtLeast, f.LeaderGap}, "failover": {f.FailoverAtLeast, f.Failover}} {
			if got.From > truth || got.To < truth || !muted && got.Length() > 3*modelPoll {
				t.Errorf("seed %d: the %s took %v, not %v to %v", seed, name, truth, got.From, got.To)
			}
		}
		if writes && f.LeaderGap > truth+25*time.Millisecond {
			t.Errorf("seed %d: writes stopped for %v, but the leader gap is %v", seed, truth, f.LeaderGap)
		}
	}
}

func TestWritesProveALeader(t *testing.T) {
	doubtful := Span{4 * time.Second, 8 * time.Second}
	silent := func(h *history.History) { mute(h, doubtful, h.Meta.Nodes...) }
	denying := func(h *history.History) {
		for i, s := range h.Statuses {
			if s.At >= doubtful.From && s.At < doubtful.To {
				h.Statuses[i].Leader = ""
			}
		}
	}
	for _, c := range []struct {
		name   string
		polls  func(*history.History)
		outage Span
		want   claims.Verdict
	}{
		{"no answers, but writes", silent, Span{}, claims.Met},
		{"no answers, and no writes", silent, doubtful, claims.Inconclusive},
		{"no leader named, but writes", denying, Span{}, claims.Met},
		{"no leader named, and no writes", denying, doubtful, claims.Missed},
		{"no leader named, and writes for a second", denying, Span{5 * time.Second, 8 * time.Second}, claims.Missed},
	} {
		h := calmCluster()
		c.polls(h)
		addWrites(h, c.outage)
		got := summariseWith(t, h, "leader_gap < 2s").Claims[0]
		if got.Verdict != c.want || !got.AtMost || got.Lo > float64(c.outage.Length()) {
			t.Errorf("%s: %s at %s, and at least %s", c.name, got.Verdict, got.ShowValue(), got.Show(got.Lo))
		}
		if got.Verdict == claims.Missed && !strings.HasPrefix(got.ShowValue(), got.Show(got.Lo)) {
			t.Errorf("%s: %s hides the bound that misses the claim", c.name, got.ShowValue())
		}
	}
}

func TestFiguresFromPollsAreMarked(t *testing.T) {
	h := killedLeader(rand.New(rand.NewPCG(1, 0)), time.Second, time.Second)
	addWrites(h, Span{modelStrike, modelStrike + time.Second})
	for i := range h.Statuses {
		if s := &h.Statuses[i]; s.Term == 2 {
			s.Term = 3
		}
	}
	s := summariseWith(t, h, "leader_changes <= 1", "leader_changes <= 2", "leader_changes == 0")
	figures := FiguresOf(s)
	for _, name := range []string{"leader_gap.max", "failover.max", "catchup.max"} {
		if !slices.Contains(figures.UpperBounds, name) {
			t.Errorf("%s isn't among the upper bounds %v", name, figures.UpperBounds)
		}
	}
	for i, want := range []claims.Verdict{claims.Inconclusive, claims.Met, claims.Missed} { // term 2 may have had a leader
		if got := s.Claims[i]; got.Verdict != want || got.ShowValue() != "≥ 1" {
			t.Errorf("%s is %s at %s", got.Expr, got.Verdict, got.ShowValue())
		}
	}
}

func TestAFaultOnlyHasItsOwnLeaderGap(t *testing.T) {
	const election, rest, betweenWrites = 3 * time.Second, 50 * time.Millisecond, 15 * time.Millisecond
	for name, most := range map[string]time.Duration{"kill": rest + betweenWrites, "delay": betweenWrites} {
		h := killedLeader(rand.New(rand.NewPCG(1, 0)), election, 0)
		addWrites(h, Span{modelStrike, modelStrike + election})
		at := modelStrike + election - rest
		h.Faults = append(h.Faults, history.Fault{
			ID: 1, Name: name, Nodes: []history.NodeID{"n1"}, TookEffect: true, Start: at, Active: at, Heal: modelHeal, End: modelHeal,
		})
		if faults := Summarise(h, nil, Options{}).Faults; faults[0].LeaderGap < election || faults[1].LeaderGap > most {
			t.Errorf("the leader gaps are %v, and %v for the later %s", faults[0].LeaderGap, faults[1].LeaderGap, name)
		}
	}
}

func TestAKillBetweenTwoPolls(t *testing.T) {
	h, err := history.ParseHistory("meta nodes=(n1)\nstatus n1 [1s] up running leader=n1\nstatus n1 [1.2s] up running leader=n1")
	if err != nil {
		t.Fatal(err)
	}
	down := Span{1050 * time.Millisecond, 1150 * time.Millisecond}
	h.Faults = []history.Fault{{Name: "kill", Nodes: h.Meta.Nodes, TookEffect: true, Start: down.From, Active: down.From, Heal: down.To, End: down.To}}
	s := Summarise(h, nil, Options{})
	if f := s.Faults[0]; f.LeaderGapAtLeast != down.Length() || f.LeaderGap < down.Length() {
		t.Errorf("the leader gap is %v to %v", f.LeaderGapAtLeast, f.LeaderGap)
	}
	if bars := s.Lanes[0].Spans; len(bars) != 3 || bars[1].State != "killed" || bars[1].From != down.From {
		t.Errorf("the lane is %v", bars)
	}
}

func TestLanesMarkWhoWasCutOff(t *testing.T) {
	for want, f := range map[string]history.Fault{
		"n1n3": {Shape: "bridge"},
		"n2n3": {Shape: "link", Link: []history.NodeID{"n2", "n3"}},
		"n2":   {Shape: "isolate"},
	} {
		h := calmCluster()
		f.Name, f.Nodes, f.Effects = "partition", []history.NodeID{"n2"}, []history.Effect{history.CutsLinks}
		h.Faults = []history.Fault{f}
		got := ""
		for _, lane := range lanes(h) {
			if len(lane.Cut) > 0 {
				got += string(lane.Node)
			}
		}
		if got != want {
			t.Errorf("%s: %s are marked, want %s", f.Shape, got, want)
		}
	}
}

// A delayed leader serves for three more seconds before it is replaced.
func TestAFailoverBeginsAfterTheOldLeadersLastWrite(t *testing.T) {
	outage := Span{5 * time.Second, 6 * time.Second}
	h := calmCluster()
	h.Faults = []history.Fault{{
		Name: "delay", Nodes: []history.NodeID{"n1"}, LeaderBefore: "n1", TermBefore: 1, TookEffect: true,
		Start: modelStrike, Active: modelStrike, Heal: modelHeal, End: modelHeal,
	}}
	for i := range h.Statuses {
		if s := &h.Statuses[i]; s.At >= outage.To {
			s.Leader, s.Term = "n2", 2
		}
	}
	addWrites(h, outage)
	if f := Summarise(h, nil, Options{}).Faults[0]; f.FailoverAtLeast > time.Second || f.Failover < time.Second || f.Failover > time.Second+2*modelPoll {
		t.Errorf("the failover took %v to %v", f.FailoverAtLeast, f.Failover)
	}
}

func TestAMemberThatServesIsNotBlamedForItsSilence(t *testing.T) {
	h := killedLeader(rand.New(rand.NewPCG(1, 0)), time.Second, 0)
	mute(h, Span{modelHeal, modelHeal + 4*time.Second}, "n1")
	addWrites(h, Span{modelStrike, modelStrike + time.Second})
	h.Ops[850].Node = "n1" // half a second after the healing
	if c := Summarise(h, nil, Options{}).Faults[0].CatchUp[0]; c.AtLeast > 500*time.Millisecond {
		t.Errorf("got %#v", c)
	}
}
