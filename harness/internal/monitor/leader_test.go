package monitor

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
)

// n1 is cut off, and n2 has replaced it.
func TestProgressShowsTheMajoritysLeader(t *testing.T) {
	for name, statuses := range map[string][]history.Status{
		"n1 keeps its claim": {{Node: "n1", Leader: "n1"}, {Node: "n2", Leader: "n2"}, {Node: "n3", Leader: "n2"}, {Node: "n1", Leader: "n1"}},
		"n1 campaigns":       {{Node: "n1", Term: 9}, {Node: "n2", Leader: "n2", Term: 3}, {Node: "n3", Leader: "n2", Term: 3}},
	} {
		plan := plans.Plan{Meta: history.Meta{Nodes: []history.NodeID{"n1", "n2", "n3"}}}
		v := newProgressView(plan, progress.None, &checker.Certified{})
		b := batch{now: time.Second}
		for _, s := range statuses {
			s.Up = true
			b.records = append(b.records, history.Record{Status: &s})
		}
		if err := v.observe(b); err != nil || v.snap.Leader != "n2" {
			t.Errorf("%s: the leader is %q, want n2; error: %v", name, v.snap.Leader, err)
		}
	}
}

func TestProgressShowsAllActiveFaults(t *testing.T) {
	v := newProgressView(plans.Plan{}, progress.None, &checker.Certified{})
	for id, name := range []string{"pause", "delay", "kill"} {
		v.fault(history.Fault{ID: id, Name: name, Nodes: []history.NodeID{"n1"}, Target: "one"}, 0)
	}
	v.fault(history.Fault{ID: 1, Name: "delay", End: time.Second}, 0)
	if want := "pause n1 (one), kill n1 (one)"; v.snap.Fault != want {
		t.Errorf("got %q, want %q", v.snap.Fault, want)
	}
}
