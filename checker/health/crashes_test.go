package health

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

func TestOnlyWrongDataExplainsANilPointer(t *testing.T) {
	for _, c := range []struct {
		effects []history.Effect
		want    bool
	}{
		{[]history.Effect{history.Removes}, false},
		{[]history.Effect{history.BreaksDisk, history.SparesData}, false},
		{[]history.Effect{history.BreaksDisk}, true},
	} {
		h := &history.History{Faults: []history.Fault{{Nodes: []history.NodeID{"n1"}, Effects: c.effects}}}
		for line, want := range map[string]bool{"panic: runtime error: nil pointer dereference": c.want, "panic: can't go on": true} {
			if got := causedByFault(h, &history.Evidence{Node: "n1"}, history.LogLine{At: time.Second, Class: "panic", Line: line}); got != want {
				t.Errorf("%v, %s: excused: %v", c.effects, line, got)
			}
		}
	}
}
