package summary_test

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Each load has a put every 5 ms for 10 s, of which the last half second differs.
func TestAGapThatOutlastsTheLoadIsALowerBound(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*history.Op) (sent bool)
		want   claims.Verdict
	}{
		"served":            {func(*history.Op) bool { return true }, claims.Met},
		"nothing planned":   {func(*history.Op) bool { return false }, claims.Met},
		"last few rejected": {func(op *history.Op) bool { return reject(op, op.ID >= 1997) }, claims.Met},
		"rejected":          {func(op *history.Op) bool { return reject(op, true) }, claims.Inconclusive},
		"answered later":    {func(op *history.Op) bool { op.Return = 12 * time.Second; return true }, claims.Inconclusive},
	} {
		h := &history.History{Meta: history.Meta{Open: true, LoadStart: time.Second, LoadEnd: 11 * time.Second}}
		for due := h.Meta.LoadStart; due < h.Meta.LoadEnd; due += 5 * time.Millisecond {
			op := history.Op{
				ID: len(h.Ops), Request: history.Request{Kind: history.Put}, Result: history.Result{Outcome: history.OK},
				Due: due, Call: due, Return: due + time.Millisecond,
			}
			if due < 10500*time.Millisecond || test.change(&op) {
				h.Ops = append(h.Ops, op)
			}
		}
		for expr, want := range map[string]claims.Verdict{
			"unavailable.max < 800ms": test.want, "write_gap.max < 800ms": test.want, "write_gap.max < 900us": claims.Missed,
		} {
			if c := summary.Summarise(h, nil, summary.Options{Claims: claim(t, expr)}).Claims[0]; c.Verdict != want {
				t.Errorf("%s: %s is %s at %s, want %s: %s", name, expr, c.Verdict, c.ShowValue(), want, c.Why)
			}
		}
	}
}

// reject turns an operation into a rejected one if that is wanted, and reports that it was sent.
func reject(op *history.Op, wanted bool) bool {
	if wanted {
		op.Result.Outcome = history.Fail
	}
	return true
}
