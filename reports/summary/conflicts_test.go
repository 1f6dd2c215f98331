package summary

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// conflicts are the ways in which a conditional write can write nothing.
var conflicts = map[string]history.Op{
	"aborted": {Request: history.Request{Kind: history.CAS}, Result: history.Result{Outcome: history.OK, Aborted: true}},
	"lost":    {Request: history.Request{Kind: history.CAS}, Result: history.Result{Outcome: history.OK}},
	"transaction": {
		Request: history.Request{Kind: history.Txn, If: make([]history.Compare, 1), Then: []history.Request{{Kind: history.Put}}, Else: []history.Request{{Kind: history.Get}}},
		Result:  history.Result{Outcome: history.OK},
	},
}

// From 2 s until 10 s, the store has no quorum, and answers nothing but conflicts.
func TestAConflictIsNoSuccessfulWrite(t *testing.T) {
	for name, conflict := range conflicts {
		t.Run(name, func(t *testing.T) {
			h := steadyWrites(func(op *history.Op) bool {
				op.Request, op.Result.Succeeded = conflict.Request, true
				if op.Due >= 2*time.Second && op.Due < 10*time.Second {
					op.Result = conflict.Result
				}
				return true
			})
			h.Faults = []history.Fault{{Name: "kill", Nodes: h.Meta.Nodes[:2], TookEffect: true, Start: 2 * time.Second, Active: 2 * time.Second, End: 10 * time.Second}}
			wantVerdict(t, h, "writes.rate{3s..9s} >= 5/s", claims.Inconclusive)
			wantVerdict(t, h, "writes.rate >= 200/s", claims.Missed)
			wantVerdict(t, h, "write_gap.max < 7s", claims.Inconclusive) // no write was refused
			s := wantVerdict(t, h, "recovery.max < 7s", claims.Inconclusive)
			if all, writes := s.figures["all.rate"].Value, s.figures["writes.rate"].Value; all != 300 || writes != 100 {
				t.Errorf("the stored rates are %v for all operations and %v for writes", all, writes)
			}
		})
	}
}

func TestContentionIsNoError(t *testing.T) {
	for _, conflict := range conflicts {
		h := steadyWrites(func(op *history.Op) bool {
			if op.Node != "n1" {
				op.Request, op.Result = conflict.Request, conflict.Result
			}
			return true
		})
		for _, expr := range []string{"writes.error_rate <= 0%", "availability >= 100%", "writes.sustained >= 100/s", "write_gap.max < 20ms"} {
			wantVerdict(t, h, expr, claims.Met)
		}
	}
}

// Other tools record a swap that found another value as failed. Only an error that says more than that makes it an error.
func TestALostSwapIsNoError(t *testing.T) {
	for reason, want := range map[string]claims.Verdict{
		history.NotSwapped: claims.Met, "generation-mismatch": claims.Met, `[:bad-version "k"]`: claims.Met,
		"connection-refused": claims.Missed, "": claims.Missed, // a client program needn't say why it failed
	} {
		for _, conflict := range conflicts {
			h := steadyWrites(func(op *history.Op) bool {
				if op.Node != "n1" {
					op.Request, op.Result = conflict.Request, history.Result{Outcome: history.Fail, Error: reason}
				}
				return true
			})
			s := wantVerdict(t, h, "error_rate < 1%", want)
			if lost := want == claims.Met; lost != (len(s.Errors) == 0) || lost != (len(s.conflictParts()) > 0) {
				t.Errorf("with the reason %q, the errors are %v, and the conflicts %q", reason, s.Errors, s.conflictParts())
			}
			wantVerdict(t, h, "writes.rate >= 200/s", claims.Missed)
		}
	}
}
