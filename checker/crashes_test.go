package checker

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

func TestARemovalDoesNotExplainANilPointer(t *testing.T) {
	h := &history.History{Faults: []history.Fault{{Nodes: []history.NodeID{"n1"}, Effects: []history.Effect{history.Removes}}}}
	for line, want := range map[string]bool{"panic: runtime error: nil pointer dereference": false, "panic: removed all voters": true} {
		if got := causedByFault(h, &history.Evidence{Node: "n1"}, history.LogLine{At: time.Second, Class: "panic", Line: line}); got != want {
			t.Errorf("%s: excused: %v", line, got)
		}
	}
}
