package summary

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// writes has a write every tenth of a second, except in a silent time.
func writes(length time.Duration, silent Span) *history.History {
	h := &history.History{Meta: history.Meta{LoadEnd: length}}
	for at := time.Duration(0); at < length; at += tenth {
		if at < silent.From || at >= silent.To {
			h.Ops = append(h.Ops, history.Op{
				ID: len(h.Ops), Due: at, Call: at, Return: at + time.Millisecond, Request: history.Request{Kind: history.Put, Key: "x"},
				Result: history.Result{Outcome: history.OK, Header: history.Header{Revision: int64(len(h.Ops) + 2)}},
			})
		}
	}
	return h
}

// The time until the rate is back is exact, also when that is long after the fault.
func TestLateComeback(t *testing.T) {
	h := writes(time.Minute, Span{5 * time.Second, 45 * time.Second})
	h.Faults = []history.Fault{{Name: "kill", Start: 5 * time.Second, Active: 5 * time.Second, Heal: 6 * time.Second, End: 6 * time.Second, TookEffect: true}}
	for _, s := range []*history.Stream{h.Stream(), h.Pieces(5)} {
		tally := NewTally(s, nil)
		if err := tally.Read(t.Context()); err != nil {
			t.Fatal(err)
		}
		if f := tally.Summarise(nil, Options{}).Faults[0]; f.Back != 40001*time.Millisecond || f.FirstOK != 40001*time.Millisecond {
			t.Errorf("back after %v, first write after %v", f.Back, f.FirstOK)
		}
	}
}

func TestDescribeNamesTheLeaderAmongSeveralTargets(t *testing.T) {
	for leader, want := range map[history.NodeID]string{"n1": "kill n1 (leader) n2", "n3": "kill n1 n2", "": "kill n1 n2"} {
		if got := new(Summary).Describe(history.Fault{Name: "kill", Nodes: []history.NodeID{"n2", "n1"}, LeaderBefore: leader}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// An event counts with its whole lag, even if its write was forgotten long ago.
func TestLagOfForgottenWrites(t *testing.T) {
	h := writes(time.Minute, Span{})
	h.Watches = []history.Watch{{Purpose: "observer", Resumes: -1, Closed: time.Minute, Responses: []history.WatchResponse{
		{At: 50 * time.Second, Events: []history.Event{{KV: history.KV{Key: "x", Mod: 2}}, {KV: history.KV{Key: "x", Mod: 501}}}},
	}}}
	s, tally := h.Pieces(5), newLagTally(20)
	if err := s.Read(t.Context(), func(p *history.Piece) error { tally.add(p); return nil }); err != nil || len(tally.late) != 1 {
		t.Fatalf("%d late revisions (%v)", len(tally.late), err)
	}
	if err := tally.finish(t.Context(), s); err != nil || tally.lag.Count() != 2 || tally.lag.Max().Round(time.Second) != 50*time.Second {
		t.Errorf("%d events, the longest lag is %v (%v)", tally.lag.Count(), tally.lag.Max(), err)
	}
}

// The marks of very many failures are spread over the whole load.
func TestPointsOfManyFailures(t *testing.T) {
	const n = 5 * sampleLimit
	var tally pointTally
	for at := range time.Duration(n) {
		tally.add(&history.Op{Due: at, Result: history.Result{Outcome: history.Fail}})
	}
	points := tally.points()
	if len(tally.failed.kept) >= sampleLimit || len(points) != pointLimit || points[pointLimit/2].At != n/2 {
		t.Errorf("%d kept, %d points, the middle one at %d", len(tally.failed.kept), len(points), points[pointLimit/2].At)
	}
}
