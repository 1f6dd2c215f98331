package hunt

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
)

// countGoals adds what a run says about the goals among the server's own assertions.
func (s *State) countGoals(r campaign.Result) {
	if r.Summary == nil {
		return
	}
	for _, check := range r.Summary.Checks {
		for _, goal := range check.Goals {
			s.Goals = verdict.AddGoal(s.Goals, goal)
		}
	}
}

// goalNotes returns a row about the goals that no run has reached, if the server has goals.
func (s *State) goalNotes() [][]string {
	if len(s.Goals) == 0 {
		return nil
	}
	missed := verdict.MissedGoals(s.Goals)
	text := fmt.Sprintf("%d of %d reachability assertions were reached", len(s.Goals)-len(missed), len(s.Goals))
	if len(missed) > 0 {
		text += "; the others: " + strings.Join(missed, ", ")
	}
	return [][]string{{"assertions", text}}
}
