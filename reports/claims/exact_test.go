package claims_test

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// The final reads can't show the loss of a write that was overwritten, so passing the check durable isn't enough to meet a limit.
func TestLostWritesAreOnlyExactIfNoneCanBeHidden(t *testing.T) {
	withoutReads := checker.Result{Checker: "durable", Verdict: checker.Pass, Keys: 10}
	withReads := checker.Result{Checker: "durable", Verdict: checker.Pass, Keys: 10, CurrentReads: true}
	writtenOnce := checker.Result{Checker: "durable", Verdict: checker.Skipped, Keys: 10, LostWritesExact: true}
	linearizable := checker.Result{Checker: "linearizable", Verdict: checker.Pass}
	staleRead := checker.Result{Checker: "linearizable", Verdict: checker.Fail}
	revisions := checker.Result{Checker: "revisions", Verdict: checker.Pass}
	claim, err := claims.Parse("lost_writes == 0")
	if err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		checks []checker.Result
		want   claims.Verdict
	}{
		"durable alone":              {[]checker.Result{withReads}, claims.Inconclusive},
		"a stale read":               {[]checker.Result{staleRead, withReads, revisions}, claims.Inconclusive},
		"linearizable without reads": {[]checker.Result{linearizable, withoutReads}, claims.Inconclusive},
		"linearizable with reads":    {[]checker.Result{linearizable, withReads}, claims.Met},
		"revisions":                  {[]checker.Result{withoutReads, revisions}, claims.Met},
		"each key written once":      {[]checker.Result{writtenOnce}, claims.Met},
	} {
		got := claims.Judge(claim, claims.Facts{Recording: &latency.Recording{}, Checks: test.checks})
		if got.Verdict != test.want || got.AtLeast != (test.want == claims.Inconclusive) {
			t.Errorf("%s: the claim is %s (lower bound: %t), want %s", name, got.Verdict, got.AtLeast, test.want)
		}
	}
}
