package summary

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
)

func TestAcceptedViolationHidesNoDoubt(t *testing.T) {
	seen := symptom.Sighting{Name: "lost"}
	seen.Check = "watch"
	for undecided, want := range map[string]verdict.Verdict{"": checker.Pass, "the time limit was reached": checker.Unknown} {
		failed := checker.Result{Checker: "watch", Verdict: checker.Fail, Undecided: undecided, Counterexample: []verdict.Counterexample{{Name: "lost"}}}
		if got := withoutAccepted(failed, []symptom.Sighting{seen}); got.Verdict != want {
			t.Errorf("with the doubt %q: got %v, want %v", undecided, got.Verdict, want)
		}
	}
}
