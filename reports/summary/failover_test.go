package summary

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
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
	for _, line := range BriefObserved(s) {
		if line.Name == name && strings.HasPrefix(strings.Join(line.Parts, " · "), want) {
			return
		}
	}
	t.Errorf("no line %s with %q in %v", name, want, BriefObserved(s))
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
	wantObserved(t, s, "errors", "most common: 500 no leader (200) · sent to n3 · from 2.00 s until 3.99 s")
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
	wantObserved(t, Summarise(h, nil, Options{}), "silence", "no operation succeeded for 2.01 s, from 12.0 s until 14.0 s · 9.99 s after the fault")

	read := &h.Ops[1300] // in the middle of the outage
	read.Request.Kind, read.Result = history.Get, history.Result{Outcome: history.OK}
	wantObserved(t, Summarise(h, nil, Options{}), "outage", "writes stopped 10.0 s after the fault began, from 12.0 s until 14.0 s")
}
