package summary

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
)

// Routine work, the steps of a storm, and forced elections don't make up for a planned fault that never ran.
func TestOnlyScheduledFaultsAreCounted(t *testing.T) {
	h := &history.History{Meta: history.Meta{Planned: 2}, Faults: []history.Fault{
		{Name: "kill", TookEffect: true},
		{ID: 1, Name: "compact", TookEffect: true, Beside: true},
		{ID: 2, Name: "pause", TookEffect: true, Storm: true},
		{ID: 3, Name: "partition", TookEffect: true, Storm: true, Purpose: history.ForcesElection},
	}}
	s := Summarise(h, []checker.Result{{Checker: "durable", Verdict: checker.Pass, Ops: 1}}, Options{})
	if s.Exit != ExitUnknown || s.Reason != "1 of 2 planned faults never ran" {
		t.Errorf("got %s: %s", s.Verdict, s.Reason)
	}
}
