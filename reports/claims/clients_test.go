package claims_test

import (
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// withStall returns 20 s of alternating reads and writes on 20 clients. From 5 s to 10 s, the store holds back writes, and perhaps reads.
func withStall(ofReads bool) claims.Facts {
	h := &history.History{Meta: history.Meta{Open: true, LoadEnd: 20 * time.Second, MostClients: 20, Waited: 500}}
	free := make([]time.Duration, 20)
	for i := range 2000 {
		client := slices.Index(free, slices.Min(free))
		op := history.Op{ID: i, Process: history.Process(client), Due: time.Duration(i) * 10 * millisecond, Result: history.Result{Outcome: history.OK}}
		op.Request.Kind = []history.Kind{history.Get, history.Put}[i%2]
		op.Call = max(op.Due, free[client])
		op.Return = op.Call + millisecond
		if op.Call >= 5*time.Second && (ofReads || op.Request.Kind == history.Put) {
			op.Return = max(op.Return, 10*time.Second)
		}
		h.Ops, free[client] = append(h.Ops, op), op.Return
	}
	return claims.Facts{
		Recording: latency.Measure(h), FewClients: "few clients", Congested: true, ManyClients: true,
		Gaps: func(claims.Claim) []claims.Recovery {
			return []claims.Recovery{{FirstOK: 4600 * millisecond, OneKind: !ofReads}}
		},
	}
}

func TestAWaitBehindAnotherKindIsNotTheStores(t *testing.T) {
	for _, test := range []struct {
		expr                 string
		onlyWrites, allStuck claims.Verdict
	}{
		{"read.p90 < 200ms", claims.Inconclusive, claims.Missed},
		{"read.max < 200ms", claims.Inconclusive, claims.Missed},
		{"read.sustained >= 50/s", claims.Inconclusive, claims.Missed},
		{"unavailable.max < 1s", claims.Inconclusive, claims.Missed},
		{"write.p90 < 200ms", claims.Missed, claims.Missed},
		{"all.sustained >= 100/s", claims.Missed, claims.Missed},
		{"read.p50 < 200ms", claims.Met, claims.Met},
	} {
		for ofReads, want := range map[bool]claims.Verdict{false: test.onlyWrites, true: test.allStuck} {
			if j := judge(t, test.expr, withStall(ofReads)); j.Verdict != want || j.Limited != (want == claims.Inconclusive) {
				t.Errorf("reads are stuck: %t; %s is %s at %s: %s", ofReads, test.expr, j.Verdict, j.ShowValue(), j.Why)
			}
		}
	}
}

// gapOf returns Facts.Gaps for a store that surely served nothing for that long.
func gapOf(length time.Duration) func(claims.Claim) []claims.Recovery {
	return func(claims.Claim) []claims.Recovery { return []claims.Recovery{{FirstOK: length}} }
}
