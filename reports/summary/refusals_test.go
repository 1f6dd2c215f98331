package summary_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// If most requests are refused for one reason, the next step is about that reason, and not a longer run.
func TestNextAfterRefusals(t *testing.T) {
	var opts summary.Options
	opts.Reproduce.Commands = summary.Commands{Replay: "replay", Longer: "run", SmallerValues: "values", SmallerTxns: "txns", Lighter: "lighter", NoQuota: "quota"}
	all := func(*history.Op) bool { return true }
	writes := func(op *history.Op) bool { return op.Request.Kind == history.Put }
	few := func(op *history.Op) bool { return op.ID%10 == 0 }
	for _, test := range []struct {
		class            string
		hits             func(*history.Op) bool
		command, purpose string
	}{
		{"request too large", writes, "values", "smaller values"},
		{"too many operations", all, "txns", "smaller transactions"},
		{"too many requests", all, "lighter", "half the load"},
		{"no space", writes, "quota", "without a quota"},
		{"permission denied", all, "replay", "give the user permission"},
		{"invalid token", all, "replay", "check the user"},
		{"learner", all, "replay", "this error: learner"},
		{"request too large", few, "run --duration", "runs longer"},
		{"not sent: no connection", all, "run --duration", "runs longer"},
	} {
		h := example.Run(example.Options{Seed: 1, Length: 10 * time.Second})
		for i := range h.Ops {
			if op := &h.Ops[i]; test.hits(op) {
				op.Result = history.Result{Outcome: history.Fail, Error: test.class}
			}
		}
		s := summary.Summarise(h, []checker.Result{{Checker: "activity", Why: checker.TooFewOperations, Doubt: "too-few-operations"}}, opts)
		next := s.Next()
		if !strings.HasPrefix(next.Command, test.command) || !strings.Contains(next.Purpose, test.purpose) {
			t.Errorf("%s: got %+v, want %s, %q", test.class, next, test.command, test.purpose)
		}
		refusals := slices.DeleteFunc(s.Warnings, func(w string) bool { return !strings.HasSuffix(w, test.class) })
		if (len(refusals) == 0) != (test.purpose == "runs longer") {
			t.Errorf("%s: warnings %q", test.class, refusals)
		}
	}
}
