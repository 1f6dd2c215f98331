package summary

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// steadyWrites returns a load of 12 s, in which each of three members gets 100 writes per second. change may alter an operation, and
// reports whether it was sent.
func steadyWrites(change func(*history.Op) bool) *history.History {
	h := &history.History{Meta: history.Meta{Nodes: []history.NodeID{"n1", "n2", "n3"}, LoadEnd: 12 * time.Second, Open: true}}
	for at := time.Duration(0); at < h.Meta.LoadEnd; at += 10 * time.Millisecond {
		for i, node := range h.Meta.Nodes {
			op := history.Op{ID: len(h.Ops), Process: history.Process(i), Node: node, Stage: history.Load, Due: at, Call: at, Return: at + time.Millisecond}
			op.Request.Kind, op.Result.Outcome = history.Put, history.OK
			if change(&op) {
				h.Ops = append(h.Ops, op)
			}
		}
	}
	return h
}

func wantVerdict(t *testing.T, h *history.History, expr string, want claims.Verdict) *Summary {
	t.Helper()
	claim, err := claims.Parse(expr)
	if err != nil {
		t.Fatal(err)
	}
	s := Summarise(h, nil, Options{Claims: []claims.Claim{claim}})
	if got := s.Claims[0]; got.Verdict != want {
		t.Errorf("%s is %s at %s, want %s: %s", expr, got.Verdict, got.ShowValue(), want, got.Why)
	}
	return s
}

func TestAnAttemptCountsForItsMember(t *testing.T) {
	refused, redirected := history.Attempt{Node: "n2", Error: history.NotConnected}, history.Attempt{Node: "n2", Error: "503 not the leader"}
	for name, test := range map[string]struct {
		earlier []history.Attempt // of n2's operations from 2 s until 10 s, which n3 serves
		every   int               // which of them take that way
		want    claims.Verdict
		sent    int64
	}{
		"it is down":                  {[]history.Attempt{refused}, 1, claims.Missed, 1200},
		"it is tried again and again": {[]history.Attempt{refused, refused, refused}, 1, claims.Missed, 1200},
		"it redirects some requests":  {[]history.Attempt{redirected}, 2, claims.Met, 800},
		"it only redirects":           {[]history.Attempt{redirected}, 1, claims.Inconclusive, 400},
		"the history has no attempts": {nil, 1, claims.Inconclusive, 400},
	} {
		t.Run(name, func(t *testing.T) {
			h := steadyWrites(func(op *history.Op) bool {
				if op.Node == "n2" && op.Due >= 2*time.Second && op.Due < 10*time.Second && op.ID%test.every == 0 {
					op.Result.By, op.Result.Said = "n3", &history.Said{Earlier: test.earlier}
				}
				return true
			})
			s := wantVerdict(t, h, "availability{n2} >= 80%", test.want)
			if sent := s.byMember()[1].Sent; sent != test.sent || s.Operations() != 3600 {
				t.Errorf("n2 got %d attempts, want %d, and the load has %d operations", sent, test.sent, s.Operations())
			}
			wantVerdict(t, h, "availability{n3} >= 99%", claims.Met)
			wantVerdict(t, h, "availability >= 99%", claims.Met)
		})
	}
}

func TestAMemberWithoutLoadIsNotKnownToBeAvailable(t *testing.T) {
	h := steadyWrites(func(op *history.Op) bool { return op.Node != "n2" || op.Due < 8*time.Second })
	wantVerdict(t, h, "availability{n2} >= 80%", claims.Inconclusive)
	wantVerdict(t, h, "availability{n2, 0s..8s} >= 80%", claims.Met)

	sparse := steadyWrites(func(op *history.Op) bool { return op.Node != "n2" || op.Due%(2*time.Second) < 50*time.Millisecond })
	wantVerdict(t, sparse, "availability{n2} >= 80%", claims.Met)
}
