package checker

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

func TestAHistoryWithoutTimesDoesNotPass(t *testing.T) {
	h := &history.History{}
	for _, value := range []string{"1", "2"} {
		h.Ops = append(h.Ops, history.Op{Request: history.Request{Kind: history.Put, Key: "x", Value: value}, Result: history.Result{Outcome: history.OK}})
	}
	stale := history.Result{Outcome: history.OK, KVs: []history.KV{{Key: "x", Value: "1"}}}
	h.Ops = append(h.Ops, history.Op{Request: history.Request{Kind: history.Get, Key: "x"}, Result: stale})
	if r := Judge(t.Context(), h, []string{"linearizable"}, Limits{})[0]; r.Verdict != Unknown || !strings.Contains(r.Why, "set Call and Return") {
		t.Errorf("got %v: %s", r.Verdict, r.Why)
	}
}
