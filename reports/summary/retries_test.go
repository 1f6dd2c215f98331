package summary

import (
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

func TestRetriedWritesAreCounted(t *testing.T) {
	var counted RetriedWrites
	faults := []history.Fault{{Start: 5 * time.Second, Active: 5 * time.Second, Heal: 6 * time.Second, End: 6 * time.Second, TookEffect: true}}
	add := func(call time.Duration, first history.Attempt, outcome history.Outcome, by history.NodeID) {
		result := history.Result{Outcome: outcome, By: by, Said: &history.Said{Earlier: []history.Attempt{first}}}
		counted.add(&history.Op{Node: "n1", Call: call, Return: call + 2*time.Second, Result: result}, verdict.IndexFaults(&history.History{Faults: faults}))
	}
	unknown := history.Attempt{Node: "n1", Unknown: true}
	add(0, history.Attempt{Node: "n1"}, history.OK, "n2")
	add(0, unknown, history.OK, "n2")
	add(time.Second, unknown, history.OK, "n3")
	add(4*time.Second, unknown, history.OK, "")
	add(4*time.Second, unknown, history.Unknown, "n2")
	want := []string{"writes retried after an unknown outcome: 4", "3 of them succeeded, 2 at another member, 1 across a fault"}
	if got := counted.parts(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
