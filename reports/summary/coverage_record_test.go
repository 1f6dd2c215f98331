package summary

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
)

func TestCoverageRecordGaps(t *testing.T) {
	only := func(check, fault string) history.Meta {
		return history.Meta{Coverage: []*history.Coverage{nil, {Check: check, Fault: fault, Needed: 1, Gap: "missing"}}}
	}
	for name, c := range map[string]struct {
		meta     history.Meta
		blocking string
		untested int
	}{
		"complete":           {},
		"incomplete history": {history.Meta{Incomplete: "torn"}, "not everything was checked: torn", 0},
		"whole run":          {only("", ""), "missing", 0},
		"unselected check":   {only("hashes", ""), "", 0},
		"fault":              {only("activity", "storm"), "missing", 0},
		"planned faults":     {history.Meta{Planned: 3}, "2 of 3 planned faults never ran", 0},
		"older run":          {history.Meta{Nodes: []history.NodeID{"n1", "n2"}, Unread: []history.NodeID{"n2"}}, "", 1},
	} {
		s := &Summary{Checks: []checker.Result{{Checker: "durable", Verdict: checker.Pass, Ops: 4}}, Faults: make([]Fault, 1)}
		s.Faults[0].Name, s.Faults[0].TookEffect = "kill", true
		s.account(&history.History{Meta: c.meta})
		if gap, _ := s.blockingGap(); gap != c.blocking || len(s.Untested()) != c.untested {
			t.Errorf("%s: got %+v", name, s.Coverage())
		}
	}
}

// An unknown check mustn't hide that the checks which passed have only seen a part of the history.
func TestAnIncompleteHistoryIsTheReason(t *testing.T) {
	checks := []checker.Result{{Checker: "transactions", Verdict: checker.Unknown, Why: "a key is deleted"}, {Checker: "linearizable", Verdict: checker.Pass, Ops: 4}}
	s := Summarise(&history.History{Meta: history.Meta{Incomplete: "line 236 and what follows it"}}, checks, Options{})
	if want := "not everything was checked: line 236 and what follows it"; s.Exit != ExitUnknown || s.Reason != want {
		t.Errorf("got %s: %s, want UNKNOWN: %s", s.Verdict, s.Reason, want)
	}
}

func TestAGapRefutesOnlyItsOwnFault(t *testing.T) {
	gap := &history.Coverage{Fault: "partition", At: time.Second, Needed: 1, Gap: "nothing was cut"}
	h := &history.History{Meta: history.Meta{Coverage: []*history.Coverage{gap}}, Faults: []history.Fault{
		{Name: "partition", Start: time.Second, TookEffect: true},
		{ID: 1, Name: "kill", Start: time.Second, TookEffect: true},
		{ID: 2, Name: "partition", Start: 2 * time.Second, TookEffect: true},
	}}
	for outcome, want := range map[checker.Verdict]string{
		checker.Pass: "durable 4/1, partition 0/1, partition 1/2, kill 1/1",
		checker.Fail: "durable 4/1, partition 0/1, partition 2/2, kill 1/1",
	} {
		var got []string
		for _, c := range Summarise(h, []checker.Result{{Checker: "durable", Verdict: outcome, Ops: 4}}, Options{}).Coverage() {
			got = append(got, fmt.Sprintf("%s %d/%d", c.Subject(), c.Got, c.Needed))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%v: got %q, want %q", outcome, got, want)
		}
	}
}
