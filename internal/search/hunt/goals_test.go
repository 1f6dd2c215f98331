package hunt

import (
	"fmt"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
)

// One run that reaches a goal is enough for the hunt.
func TestGoalsAddUp(t *testing.T) {
	var s State
	if s.countGoals(campaign.Result{}); s.goalNotes() != nil {
		t.Errorf("without goals: %q", s.goalNotes())
	}
	for _, reached := range []string{"a", "b"} {
		var check verdict.Result
		for _, message := range []string{"a", "b", "c"} {
			check.Goals = append(check.Goals, verdict.Goal{Message: message, Place: "raft.go:7", Reached: message == reached})
		}
		s.countGoals(campaign.Result{Summary: &reports.Summary{Checks: []verdict.Result{check}}})
	}
	const want = `[[assertions 2 of 3 reachability assertions were reached; the others: "c" (raft.go:7)]]`
	if got := fmt.Sprint(s.goalNotes()); got != want {
		t.Errorf("got %s", got)
	}
}
