package checker

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/health"
	"github.com/whitewater-kv/whitewater/history"
)

// withFaults returns a history of so many members with the faults of the text, and nothing else.
func withFaults(t *testing.T, members int, faults ...string) *history.History {
	t.Helper()
	h := parse(t, strings.Join(faults, "\n"))
	for i := range members {
		h.Meta.Nodes = append(h.Meta.Nodes, history.NodeID(fmt.Sprintf("n%d", i+1)))
	}
	return h
}

// answered adds operations to a history, ten a second for so long, that succeed.
func answered(h *history.History, from, to time.Duration) {
	for at := from; at < to; at += time.Second / 10 {
		h.Ops = append(h.Ops, history.Op{Process: 1, Node: "n1", Stage: history.Load, Due: at, Call: at, Return: at + time.Millisecond,
			Request: history.Request{Kind: history.Get, Key: "x"}, Result: history.Result{Outcome: history.OK}})
	}
}

// A cluster is not asked to serve while its majority is gone on purpose. It is asked all the same before and after, while
// a fault left it a majority, and when the fault did nothing.
func TestActivityWithoutMajority(t *testing.T) {
	down := "fault 0 [10s 10s 13s 14s] kill all nodes=(n1 n2 n3) took-effect"
	for _, test := range []struct {
		name    string
		members int
		faults  []string
		quiet   []time.Duration // from, to, from, to: when operations succeed
		want    string
	}{
		{"all are dead", 3, []string{down}, []time.Duration{0, 10, 14, 30}, "pass"},
		{"the only one is dead", 1, []string{"fault 0 [10s 10s 13s 14s] kill leader nodes=(n1) took-effect"}, []time.Duration{0, 10, 14, 30}, "pass"},
		{"a leader is dead", 3, []string{"fault 0 [10s 10s 13s 14s] kill leader nodes=(n1) took-effect"}, []time.Duration{0, 10, 14, 30},
			"unknown: only 0 operations succeeded in the faulty phase of 4 s"},
		{"two of five are dead", 5, []string{"fault 0 [10s 10s 13s 14s] kill minority nodes=(n1 n2) took-effect"}, []time.Duration{0, 10, 14, 30},
			"unknown: only 0 operations succeeded in the faulty phase of 4 s"},
		{"nobody says that they died", 3, []string{"fault 0 [10s 10s 13s 14s] kill all nodes=(n1 n2 n3)"}, []time.Duration{0, 10, 14, 30},
			"unknown: fault kill on n1, n2, n3 at 10.000 s had no effect\n=>   detail: only 0 operations succeeded in the faulty phase of 4 s"},
		{"they never come back", 3, []string{down}, []time.Duration{0, 10}, "unknown: no operation succeeded for 16.1 s from 9.901 s on"},
		{"they come back and elect a leader", 3, []string{down}, []time.Duration{0, 10, 17, 30}, "pass"},
		{"a leader comes back, and the others elect one all that time", 3, []string{"fault 0 [10s 10s 13s 14s] kill leader nodes=(n1) took-effect"},
			[]time.Duration{0, 10, 11, 14, 17, 30}, "unknown: only 1 operation succeeded in the recovery phase of 3.001 s"},
		{"they come back and elect nobody until the next fault", 3, []string{down, "fault 1 [20s 20s 23s 24s] kill all nodes=(n1 n2 n3) took-effect"},
			[]time.Duration{0, 10, 24, 30}, "unknown: only 0 operations succeeded in the recovery phase of 6 s"},
		{"nothing happens at all", 3, []string{down}, nil, "unknown: only 0 operations succeeded, and 50 are needed for the verdicts to mean something"},
		{"all are dead, and later one", 3, []string{down, "fault 1 [20s 20s 23s 24s] kill leader nodes=(n1) took-effect"},
			[]time.Duration{0, 10, 14, 20, 24, 30}, "unknown: only 0 operations succeeded in the faulty phase of 4 s"},
		{"all are dead, and later one that is spared", 3, []string{down, "fault 1 [20s 20s 23s 24s] kill leader nodes=(n1) took-effect"},
			[]time.Duration{0, 10, 14, 30}, "pass"},
		{"one of three is frozen, and the others do nothing", 3, []string{"fault 0 [5s 5s 29s 29s] pause follower nodes=(n1) took-effect"},
			[]time.Duration{0, 10, 22, 30}, "unknown: no operation succeeded for 12.1 s from 9.901 s on, although a majority of the members could work"},
		{"what waited for a majority shows nothing of the time without one", 3,
			[]string{down, "fault 1 [20s 20s 23s 24s] kill leader nodes=(n1) took-effect"}, []time.Duration{0, 13, 14, 20, 24, 30},
			"unknown: only 0 operations succeeded in the faulty phase of 4 s"},
	} {
		h := withFaults(t, test.members, test.faults...)
		h.Meta.LoadEnd, h.Meta.Planned = 30*time.Second, len(test.faults)
		for i := 0; i < len(test.quiet); i += 2 {
			answered(h, test.quiet[i]*time.Second, test.quiet[i+1]*time.Second)
		}
		for at := time.Duration(0); at < 30*time.Second; at += time.Second { // something is always asked
			h.Ops = append(h.Ops, history.Op{Process: 2, Node: "n1", Stage: history.Load, Due: at, Call: at, Return: at + time.Second/10,
				Request: history.Request{Kind: history.Get, Key: "y"}})
		}
		h.Sort()
		sameSentences(t, h)
		got := strings.Join(said(check.Alone(health.Activity)(context.Background(), h, Limits{})), "\n")
		if !strings.HasPrefix(strings.TrimPrefix(got, "=> "), test.want) {
			t.Errorf("%s: %s, want %s", test.name, got, test.want)
		}
	}
}

// Nothing needs to succeed while the scenario sends nothing, but it must afterwards.
func TestActivityWithARest(t *testing.T) {
	for resumes, want := range map[time.Duration]string{70 * time.Second: "pass", 85 * time.Second: "unknown: no operation succeeded for 15.1 s"} {
		h := withFaults(t, 3)
		h.Meta.RestStart, h.Meta.RestEnd, h.Meta.LoadEnd = 10*time.Second, 70*time.Second, 90*time.Second
		answered(h, 0, h.Meta.RestStart)
		answered(h, resumes, h.Meta.LoadEnd)
		if got := said(check.Alone(health.Activity)(context.Background(), h, Limits{}))[0]; !strings.HasPrefix(strings.TrimPrefix(got, "=> "), want) {
			t.Errorf("with answers from %v on: %s, want %s", resumes, got, want)
		}
	}
}

// sameSentences checks that activity and availability say exactly the same of a history that comes in pieces.
func sameSentences(t *testing.T, h *history.History) {
	t.Helper()
	names := []string{"activity", "availability"}
	got, err := JudgeFrom(t.Context(), h.Pieces(3), names, Limits{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range Judge(t.Context(), h, names, Limits{}) {
		if got[i].Why != want.Why || !slices.Equal(got[i].Details, want.Details) {
			t.Errorf("in pieces: %s %q\nwhole: %s %q", got[i].Why, got[i].Details, want.Why, want.Details)
		}
	}
}

// A store that can't keep up answers, after a fault, what was due before it.
func TestActivityOfBacklog(t *testing.T) {
	h := withFaults(t, 3, "fault 0 [10s 10s 13s 14s] partition leader nodes=(n1) took-effect")
	h.Meta.LoadEnd, h.Meta.Planned = 30*time.Second, 1
	answered(h, 0, 30*time.Second)
	for i := range h.Ops {
		h.Ops[i].Due = min(h.Ops[i].Due, 9*time.Second)
	}
	if got := said(check.Alone(health.Activity)(context.Background(), h, Limits{}))[0]; !strings.HasPrefix(got, "=> pass") {
		t.Error(got)
	}
}

// A leader is dead for 4 s, and nothing succeeds meanwhile. That is to be expected of a store that is slow, or that gets few requests.
func TestActivityAllowsForASlowStore(t *testing.T) {
	for _, test := range []struct {
		election, startup time.Duration
		limit             float64
		want              Verdict
	}{
		{time.Second, time.Second, 0, Unknown},
		{3 * time.Second, time.Second, 0, Pass},
		{time.Second, 25 * time.Second, 0, Pass},
		{time.Second, time.Second, 10, Pass},
		{time.Second, time.Second, 100, Unknown},
	} {
		h := withFaults(t, 3, "fault 0 [10s 10s 13s 14s] kill leader nodes=(n1) took-effect")
		h.Meta.LoadEnd, h.Meta.Planned = 30*time.Second, 1
		h.Meta.ElectionTimeout, h.Meta.Startup, h.Meta.RateLimit = test.election, test.startup, test.limit
		answered(h, 0, 10*time.Second)
		answered(h, 14*time.Second, h.Meta.LoadEnd)
		h.Ops = append(h.Ops, history.Op{Process: 2, Node: "n1", Stage: history.Load, Due: 11 * time.Second, Call: 11 * time.Second,
			Return: 12 * time.Second, Request: history.Request{Kind: history.Get, Key: "y"}})
		h.Sort()
		if got := check.Alone(health.Activity)(t.Context(), h, Limits{}); got.Verdict != test.want {
			t.Errorf("%+v: %s: %s", test, got.Verdict, got.Why)
		}
	}
}

func TestActivityNeedsACompareAndSwapThatIsNotAborted(t *testing.T) {
	for swapped, want := range []Verdict{Unknown, Pass} {
		h := withFaults(t, 3)
		h.Meta.LoadEnd = 30 * time.Second
		answered(h, 0, h.Meta.LoadEnd)
		for i := range 100 {
			at := 10*time.Second + time.Duration(i)*time.Millisecond
			h.Ops = append(h.Ops, history.Op{Process: 2, Node: "n1", Stage: history.Load, Due: at, Call: at, Return: at + 1,
				Request: history.Request{Kind: history.CAS, Key: "y"},
				Result:  history.Result{Outcome: history.OK, Succeeded: i < swapped, Aborted: i >= swapped}})
		}
		h.Sort()
		if got := check.Alone(health.Activity)(t.Context(), h, Limits{}); got.Verdict != want {
			t.Errorf("%d swapped: %s: %s", swapped, got.Verdict, got.Why)
		}
	}
}
