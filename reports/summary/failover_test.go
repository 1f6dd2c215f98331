package summary

import (
	"cmp"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// slowShutdown records a leader that steps down at 2 s and exits at 7 s. Its successor serves from 4 s on, and responses have no terms.
func slowShutdown() *history.History {
	h := killedLeader(rand.New(rand.NewPCG(1, 0)), 2*time.Second, time.Second)
	f := &h.Faults[0]
	f.Name, f.Active = "stop", 7*time.Second
	for i := range h.Statuses {
		if s := &h.Statuses[i]; s.State == "killed" && s.At < f.Active {
			s.Up, s.State, s.Term = true, "running", 1
		}
	}
	addWrites(h, Span{modelStrike, 4 * time.Second})
	return h
}

// addWrites adds a write every 10 ms, which takes 1 ms, and gets an error during the outage.
func addWrites(h *history.History, outage Span) {
	for at := time.Duration(0); at < h.Meta.LoadEnd; at += 10 * time.Millisecond {
		op := history.Op{ID: len(h.Ops), Node: "n3", Stage: history.Load, Call: at, Return: at + time.Millisecond}
		op.Request.Kind, op.Result.Outcome = history.Put, history.OK
		if at >= outage.From && at < outage.To {
			op.Result = history.Result{Outcome: history.Unknown, Error: "500 no leader"}
		}
		h.Ops = append(h.Ops, op)
	}
}

func wantObserved(t *testing.T, s *Summary, name, want string) {
	t.Helper()
	for _, line := range s.Observed() {
		if line.Name == name && strings.HasPrefix(strings.Join(line.Parts, " · "), want) {
			return
		}
	}
	t.Errorf("no line %s with %q in %v", name, want, s.Observed())
}

func TestLatePowerLossSaysWhatItWaitsFor(t *testing.T) {
	h := slowShutdown()
	h.Faults[0].Name = "power-loss"
	s := Summarise(h, nil, Options{})
	s.Exit = ExitViolation // the usual result for a store that never syncs
	wantObserved(t, s, "prolonged",
		"power-loss needed 5.00 s to take effect, so it lasted from 2.00 s until 8.00 s (a power loss normally waits for the member's next fsync)")
}

func TestSlowShutdown(t *testing.T) {
	s := Summarise(slowShutdown(), nil, Options{})
	const truth = 2 * time.Second
	if f := s.Faults[0]; f.FailoverAtLeast < truth-2*modelPoll || f.FailoverAtLeast > truth || f.Failover != truth+time.Millisecond {
		t.Errorf("the failover took %v, not %v to %v", truth, f.FailoverAtLeast, f.Failover)
	}
	want := []ErrorLine{{Class: "500 no leader", Count: 200, Unknown: 200, Nodes: []history.NodeID{"n3"}, From: 2, Until: 3.991}}
	if got := s.Document().Errors; !reflect.DeepEqual(got, want) {
		t.Errorf("the errors are %v", got)
	}
	wantObserved(t, s, "prolonged", "stop needed 5.00 s to take effect, so it lasted from 2.00 s until 8.00 s")
}

func TestSilentLeaderMayStillCommit(t *testing.T) {
	h := slowShutdown()
	for i := range h.Statuses {
		if s := &h.Statuses[i]; s.Leader == "" {
			s.Up = false
		}
	}
	if s := Summarise(h, nil, Options{}); s.Faults[0].Failover != s.Leaders[1].At-modelStrike {
		t.Errorf("the failover time %v doesn't come from the statuses: %v", s.Faults[0].Failover, s.Leaders)
	}
}

func TestLateOutageSaysWhenItBegan(t *testing.T) {
	h := killedLeader(rand.New(rand.NewPCG(1, 0)), 0, 0)
	addWrites(h, Span{12 * time.Second, 14 * time.Second})
	outage := Span{11991 * time.Millisecond, 14001 * time.Millisecond}
	if s := Summarise(h, nil, Options{}); s.Unavailable != outage {
		t.Errorf("the store was unavailable in %v", s.Unavailable)
	}

	read := &h.Ops[1300] // in the middle of the outage
	read.Request.Kind, read.Result = history.Get, history.Result{Outcome: history.OK}
	if s := Summarise(h, nil, Options{}); s.WriteGap != outage || s.Unavailable == outage {
		t.Errorf("writes stopped in %v, and all operations in %v", s.WriteGap, s.Unavailable)
	}
}

func TestAnElectionBelongsToTheFaultThatRemovedTheLeader(t *testing.T) {
	for name, other := range map[string]history.Fault{
		"a harmless delay before the kill": {Name: "delay", Start: modelStrike - 1500*time.Millisecond},
		"a bridge before the kill":         {Name: "partition", Shape: "bridge", Start: modelStrike - 1500*time.Millisecond},
		"a delay after the kill":           {Name: "delay", Start: modelStrike + 300*time.Millisecond},
		"a pause after the kill":           {Name: "pause", Start: modelStrike + 300*time.Millisecond},
	} {
		h := killedLeader(rand.New(rand.NewPCG(1, 0)), time.Second, time.Second)
		addWrites(h, Span{modelStrike, modelStrike + time.Second})
		alone := Summarise(h, nil, Options{})

		other.ID, other.Nodes, other.LeaderBefore, other.TermBefore, other.TookEffect = 1, []history.NodeID{"n1"}, "n1", 1, true
		other.Active, other.Heal, other.End = other.Start, 14*time.Second, 14*time.Second
		h.Faults = append(h.Faults, other)
		slices.SortFunc(h.Faults, func(a, b history.Fault) int { return cmp.Compare(a.Start, b.Start) })
		s := Summarise(h, nil, Options{})
		for _, f := range s.Faults {
			switch {
			case f.Name == "kill" && f.Failover != alone.Faults[0].Failover:
				t.Errorf("%s: the kill's failover took %v instead of %v", name, f.Failover, alone.Faults[0].Failover)
			case f.Name != "kill" && f.Failover != 0:
				t.Errorf("%s: it has a failover of %v", name, f.Failover)
			case f.Start < modelStrike && (f.LeaderGap != 0 || f.Resumed > tenth):
				t.Errorf("%s: it has a leader gap of %v, and a recovery of %v", name, f.LeaderGap, f.Resumed)
			}
		}
		for _, metric := range []string{"failover.max", "recovery.max"} {
			if got, want := s.figures[metric], alone.figures[metric]; got != want {
				t.Errorf("%s: %s is %v instead of %v", name, metric, got, want)
			}
		}
	}
}

func TestACatchUpDoesNotIncludeALaterElection(t *testing.T) {
	h := killedLeader(rand.New(rand.NewPCG(1, 0)), time.Second, 4*time.Second)
	at := modelHeal + time.Second
	h.Faults = append(h.Faults, history.Fault{
		ID: 1, Name: "kill", Nodes: []history.NodeID{"n2"}, LeaderBefore: "n2", TermBefore: 2, TookEffect: true,
		Start: at, Active: at, Heal: h.Meta.LoadEnd, End: h.Meta.LoadEnd,
	})
	if c := Summarise(h, nil, Options{}).Faults[0].CatchUp[0]; c.Took != Never || c.AtLeast > time.Second {
		t.Errorf("got %#v", c)
	}
}

// The leader serves for 100 ms between a pause and a kill, which no poll sees.
func TestAShortPauseBeforeAKillHasNoFailover(t *testing.T) {
	h := killedLeader(rand.New(rand.NewPCG(1, 0)), time.Second, time.Second)
	paused, healed := modelStrike-600*time.Millisecond, modelStrike-100*time.Millisecond
	h.Faults[0].ID = 1
	h.Faults = slices.Insert(h.Faults, 0, history.Fault{
		Name: "pause", Nodes: []history.NodeID{"n1"}, LeaderBefore: "n1", TermBefore: 1, TookEffect: true,
		Start: paused, Active: paused, Heal: healed, End: healed,
	})
	for i, s := range h.Statuses {
		if s.Node == "n1" && s.At >= paused && s.At < modelStrike {
			h.Statuses[i] = history.Status{At: s.At, Node: s.Node, State: "paused"}
		}
	}
	addWrites(h, Span{modelStrike, modelStrike + time.Second})
	h.Ops = slices.DeleteFunc(h.Ops, func(op history.Op) bool { return op.Call >= paused && op.Call < healed })
	if s := Summarise(h, nil, Options{}); s.Faults[0].Failover != 0 || s.Faults[1].Failover < time.Second {
		t.Errorf("the pause has a failover of %v, and the kill of %v", s.Faults[0].Failover, s.Faults[1].Failover)
	}
}

// A follower is resumed just after the leader was killed, and catches up half a second after the election.
func TestACatchUpIsNotBlamedForAnEarlierKill(t *testing.T) {
	const election, catchUp = 4 * time.Second, 500 * time.Millisecond
	h := killedLeader(rand.New(rand.NewPCG(1, 0)), election, time.Second)
	paused, healed := modelStrike-time.Second, modelStrike+500*time.Millisecond
	h.Faults[0].ID = 1
	h.Faults = slices.Insert(h.Faults, 0, history.Fault{
		Name: "pause", Nodes: []history.NodeID{"n3"}, LeaderBefore: "n1", TermBefore: 1, TookEffect: true,
		Start: paused, Active: paused, Heal: healed, End: healed,
	})
	for i, s := range h.Statuses {
		if s.Node == "n3" && s.At >= paused && s.At < modelStrike+election+catchUp {
			h.Statuses[i].Applied = uint64(paused.Milliseconds())
		}
	}
	if c := Summarise(h, nil, Options{}).Faults[0].CatchUp[0]; c.AtLeast > catchUp || c.Took < modelStrike+election+catchUp-healed {
		t.Errorf("got %#v", c)
	}
}

// In a store without terms, nobody takes over, and the old leader goes on once it is back.
func TestTheOldLeadersReturnIsNoFailover(t *testing.T) {
	h := killedLeader(rand.New(rand.NewPCG(1, 0)), time.Hour, 0)
	h.Faults[0].TermBefore = 0
	for i := range h.Statuses {
		s := &h.Statuses[i]
		if s.Term, s.Leader = 0, "n1"; s.At >= modelStrike && s.At < modelHeal+time.Second {
			s.Leader = ""
		}
	}
	addWrites(h, Span{modelStrike, modelHeal + time.Second})
	if f := Summarise(h, nil, Options{}).Faults[0]; f.Failover != Never || f.FailoverAtLeast != modelHeal-modelStrike {
		t.Errorf("the failover took %v to %v", f.FailoverAtLeast, f.Failover)
	}
}

// Polls only bracket the time without a leader, so a limit close to it must not get the wrong verdict.
func TestLeaderGapIsNeverMisjudged(t *testing.T) {
	const truth = 1300 * time.Millisecond
	want := map[string]claims.Verdict{"leader_gap < 1290ms": claims.Missed, "leader_gap < 1310ms": claims.Met, "leader_gap < 2s": claims.Met}
	for seed := range uint64(30) {
		for expr, right := range want {
			c, _ := claims.Parse(expr)
			got := Summarise(killedLeader(rand.New(rand.NewPCG(seed, 0)), truth, 0), nil, Options{Claims: []claims.Claim{c}}).Claims[0]
			if got.Verdict != right && (got.Verdict != claims.Inconclusive || c.Limit == 2e9) {
				t.Errorf("seed %d: %s is %s at %s", seed, expr, got.Verdict, got.ShowValue())
			}
		}
	}
}
