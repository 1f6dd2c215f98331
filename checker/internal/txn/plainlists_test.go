package txn_test

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/txn"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/workloads"
)

// After two appends of the workload list-append, a read shows whether one was repeated, lost, or overtaken.
func TestPlainLists(t *testing.T) {
	key := workloads.ListAppend.Prefix + "0"
	for list, wrong := range map[string]bool{"1 2 ": false, "1 2 2 ": true, "1 ": true, "2 ": true, "2 1 ": true} {
		h := &history.History{Ops: []history.Op{
			{Request: history.Request{Kind: history.Append, Key: key, Value: "1 "}},
			{Request: history.Request{Kind: history.Append, Key: key, Value: "2 "}},
			{Request: history.Request{Kind: history.Get, Key: key}, Result: history.Result{KVs: []history.KV{{Key: key, Value: list}}}},
		}}
		for i := range h.Ops {
			op := &h.Ops[i]
			op.ID, op.Call, op.Return, op.Result.Outcome = i, time.Duration(2*i+1), time.Duration(2*i+2), history.OK
		}
		report, err := txn.CheckStream(t.Context(), h.Stream(), verdict.Forever)
		if err != nil || len(report.Anomalies) > 0 != wrong || len(report.Limits) > 0 {
			t.Errorf("the list %q: got %v and %q", list, report.Counts, report.Limits)
		}
	}
}
