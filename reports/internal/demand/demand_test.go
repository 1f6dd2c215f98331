package demand_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/internal/demand"
)

// load has requests between 0 and 10 s.
type load struct{ history.History }

func newLoad(open bool) *load {
	return &load{history.History{Meta: history.Meta{Open: open, Nodes: []history.NodeID{"n1", "n2"}, LoadEnd: 10 * time.Second}}}
}

func seconds(n float64) time.Duration {
	return time.Duration(n * float64(time.Second)).Round(time.Microsecond)
}

func (l *load) send(node history.NodeID, kind history.Kind, at, took float64, outcome history.Outcome) {
	l.Ops = append(l.Ops, history.Op{
		Node: node, Request: history.Request{Kind: kind}, Result: history.Result{Outcome: outcome},
		Due: seconds(at), Call: seconds(at), Return: seconds(at + took),
	})
}

// steady sends a put every 50 ms, which ends at once.
func (l *load) steady(node history.NodeID, from, to float64, outcome history.Outcome) {
	for n := 0; from+.05*float64(n) < to+.01; n++ {
		l.send(node, history.Put, from+.05*float64(n), 0, outcome)
	}
}

func (l *load) record() *demand.Record {
	slices.SortStableFunc(l.Ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	r := demand.New(&l.History)
	for i := range l.Ops {
		r.Add(&l.Ops[i])
	}
	r.Finish()
	return r
}

// In each case, both members serve until 2 s, and from 8 s on.
func TestWhatProvesAnOutage(t *testing.T) {
	both := func(send func(node history.NodeID)) { send("n1"); send("n2") }
	for name, test := range map[string]struct {
		between func(*load)
		proven  time.Duration
	}{
		"nothing is asked": {func(*load) {}, 0},
		"all are refused":  {func(l *load) { both(func(n history.NodeID) { l.steady(n, 3, 7, history.Fail) }) }, 4 * time.Second},
		"refusals around a sleep": {func(l *load) {
			both(func(n history.NodeID) { l.steady(n, 2.5, 3.5, history.Fail); l.steady(n, 7, 7.5, history.Fail) })
		}, time.Second},
		"one member isn't asked": {func(l *load) { l.steady("n1", 3, 7, history.Fail) }, 0},
		"one member is dead": {func(l *load) {
			l.steady("n1", 3, 7, history.Fail)
			l.Faults = []history.Fault{{Name: "kill", Nodes: []history.NodeID{"n2"}, TookEffect: true, Active: seconds(2), Heal: seconds(6)}}
		}, 3 * time.Second},
		"requests wait":     {func(l *load) { both(func(n history.NodeID) { l.send(n, history.Put, 3, 5, history.OK) }) }, 5 * time.Second},
		"requests are lost": {func(l *load) { both(func(n history.NodeID) { l.send(n, history.Put, 3, 5, history.Unknown) }) }, 0},
		"requests are lost twice": {func(l *load) {
			both(func(n history.NodeID) {
				l.send(n, history.Put, 3, 2, history.Unknown)
				l.send(n, history.Put, 5, 2, history.Unknown)
			})
		}, 2 * time.Second},
		"clients wait for a lock": {func(l *load) { both(func(n history.NodeID) { l.send(n, history.Lock, 3, 5, history.OK) }) }, 0},
		"one member's clients are stuck in reads": {func(l *load) {
			l.send("n1", history.Put, 3, 5, history.OK)
			l.send("n2", history.Get, 4, 4, history.OK)
		}, 4 * time.Second},
	} {
		l := newLoad(true)
		both(func(n history.NodeID) { l.steady(n, 0, 2, history.OK); l.steady(n, 8, 10, history.OK) })
		test.between(l)
		r := l.record()
		for _, gaps := range [][]demand.Gap{r.Gaps("", r.Load()), r.WriteGaps(r.Load())} {
			if proven, longest := demand.Longest(gaps); proven.Length() != test.proven || longest.Length() != 6*time.Second || longest.Unfinished {
				t.Errorf("%s: %v is proven of %+v, want %v", name, proven, longest, test.proven)
			}
		}
	}
}

// The record drops most short gaps. One of them may still be the longest of a phase.
func TestADroppedGapStillBoundsItsSpan(t *testing.T) {
	l := newLoad(true)
	for _, at := range []float64{0, .5, .51, .58, .59, .6} {
		l.send("n1", history.Put, at, 0, history.OK)
	}
	_, longest := demand.Longest(l.record().Gaps("", demand.Span{From: seconds(.5), To: seconds(.6)}))
	if longest.Length() != seconds(.07) {
		t.Errorf("the longest gap is %+v", longest)
	}
}

func TestRequestsAreWithheldUntilTheNextOne(t *testing.T) {
	l := newLoad(true)
	l.steady("n1", 0, 10, history.OK)
	l.steady("n2", 0, 2, history.OK)
	l.steady("n2", 6, 10, history.OK)
	l.Faults = []history.Fault{{Nodes: []history.NodeID{"n2"}, HeldBack: true, Start: seconds(2), End: seconds(5)}}
	r := l.record()
	whole := []demand.Span{r.Load()}
	rising := func(_ string, from, to time.Duration) float64 {
		return to.Seconds()*to.Seconds() - from.Seconds()*from.Seconds()
	}
	got := fmt.Sprintf("%.2f %.2f %.2f %.2f", r.Withheld("", whole, nil), r.Withheld("n1", whole, nil), r.Withheld("n2", whole, nil), r.Withheld("n2", whole, rising))
	if want := "0.20 0.00 0.40 0.32"; got != want {
		t.Errorf("the shares are %s, want %s", got, want)
	}
}

func TestOnlyAClosedLoopStalls(t *testing.T) {
	for open, want := range map[bool]demand.Stalls{true: {}, false: {Share: .2, FailShare: 1.0 / 15, Longest: 2 * time.Second}} {
		l := newLoad(open)
		l.steady("n1", 0, 2, history.OK)
		l.send("n1", history.Put, 2, 2, history.OK)
		l.steady("n1", 4, 5, history.OK) // the client then sleeps, which is neither a stall nor work
		l.steady("n2", 0, 2, history.OK)
		l.steady("n2", 2.05, 2.95, history.Fail)
		l.steady("n2", 3, 10, history.OK)
		r := l.record()
		if got := r.Stalls("write", "", "", []demand.Span{r.Load()}); got != want {
			t.Errorf("open: %t; the stalls are %+v, want %+v", open, got, want)
		}
	}
}

func TestABusierMemberLosesMoreRequests(t *testing.T) {
	l := newLoad(true)
	l.steady("n1", 0, 9.95, history.OK)
	for range 3 {
		l.steady("n2", 0, 4.95, history.OK)
	}
	l.Faults = []history.Fault{{Nodes: []history.NodeID{"n2"}, HeldBack: true, Start: seconds(5)}}
	r := l.record()
	if got := r.Withheld("", []demand.Span{r.Load()}, nil); got != 3.0/8 {
		t.Errorf("the share is %g", got)
	}
}

func TestAStallCountsWhoeverEndsIt(t *testing.T) {
	l := newLoad(false)
	l.steady("n1", 0, 2, history.OK)
	l.send("n1", history.Put, 2, 5, history.OK)
	l.Ops[len(l.Ops)-1].Result.By = "n2"
	r := l.record()
	if got := r.Stalls("write", "", "", []demand.Span{r.Load()}); got.Share != 5.0/7 {
		t.Errorf("the stalls are %+v", got)
	}
}

// The store hangs for 50 of every 100 ms.
func TestBriefStallsAddUp(t *testing.T) {
	l := newLoad(false)
	for ms := 0; ms < 10000; ms++ {
		if ms%100 < 50 {
			l.send("n1", history.Put, float64(ms)/1000, .001, history.OK)
		} else if ms%100 == 50 {
			l.send("n1", history.Put, float64(ms)/1000, .05, history.OK)
		}
	}
	r := l.record()
	if got, want := r.Stalls("write", "", "", []demand.Span{r.Load()}), (demand.Stalls{Share: .5, Longest: seconds(.05)}); got != want {
		t.Errorf("the stalls are %+v, want %+v", got, want)
	}
}

func TestAGapKnowsWhichKindsWereSent(t *testing.T) {
	for _, second := range []history.Kind{history.Get, history.Put} {
		l := newLoad(true)
		l.send("n1", history.Get, 1, .001, history.OK)
		l.send("n1", history.Put, 2, 7, history.OK)
		l.send("n2", second, 3, 6, history.OK)
		r := l.record()
		if _, longest := demand.Longest(r.Gaps("", r.Load())); longest.OneKind != (second == history.Put) {
			t.Errorf("with a put and a %s, the gap is %+v", second, longest)
		}
	}
}
