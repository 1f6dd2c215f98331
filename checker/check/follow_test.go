package check

import (
	"context"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// latecomer is a check that asks for the first write of a history in each step, and then gives a verdict that depends on whether it got it.
type latecomer struct {
	without, with verdict.Verdict
	lacked        bool
}

func (l *latecomer) Step(_ context.Context, w *Window) {
	if !w.Past.Has(l, 2) {
		l.lacked = true
	}
}

func (l *latecomer) Result(context.Context, *Window) verdict.Result {
	if l.lacked {
		return verdict.Result{Verdict: l.without, Why: "first pass"}
	}
	return verdict.Result{Verdict: l.with, Why: "second pass"}
}

// The pass that has all revisions decides. Only a violation outlasts a second pass that can't decide.
func TestWhichPassDecides(t *testing.T) {
	h := &history.History{}
	for i := range 100 {
		at := time.Duration(i) * time.Second
		h.Ops = append(h.Ops, history.Op{
			ID: i, Node: "n1", Due: at, Call: at, Return: at + time.Millisecond,
			Request: history.Request{Kind: history.Put, Key: "x", Value: at.String()},
			Result:  history.Result{Outcome: history.OK, Header: history.Header{Revision: int64(i + 2)}},
		})
	}
	for _, c := range []struct {
		without, with, want verdict.Verdict
		from                string
	}{
		{verdict.Pass, verdict.Fail, verdict.Fail, "second pass"},
		{verdict.Pass, verdict.Unknown, verdict.Unknown, "second pass"},
		{verdict.Fail, verdict.Pass, verdict.Pass, "second pass"},
		{verdict.Fail, verdict.Fail, verdict.Fail, "second pass"},
		{verdict.Fail, verdict.Unknown, verdict.Fail, "first pass"},
	} {
		start := func(*Window) Follower { return &latecomer{without: c.without, with: c.with} }
		results, _, err := Follow(t.Context(), h.Pieces(1), []func(*Window) Follower{start}, verdict.Limits{}.OrDefaults(), Reading{})
		if err != nil {
			t.Fatal(err)
		}
		if got := results[0]; got.Verdict != c.want || got.Why != c.from {
			t.Errorf("%v and then %v gave %v from the %s, want %v from the %s", c.without, c.with, got.Verdict, got.Why, c.want, c.from)
		}
		if got := results[0].Undecided; (got != "") != (c.from == "first pass") {
			t.Errorf("%v and then %v: Undecided is %q", c.without, c.with, got)
		}
	}
}
