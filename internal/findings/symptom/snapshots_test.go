package symptom

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

func TestTheOrderOfASnapshotAndAPowerFailure(t *testing.T) {
	fault := func(effect history.Effect, node history.NodeID, from, to time.Duration) history.Fault {
		from, to = from*time.Second, to*time.Second
		return history.Fault{Effects: []history.Effect{effect}, Nodes: []history.NodeID{node}, Start: from, Active: from, Heal: to, End: to}
	}
	cut := func(node history.NodeID, from, to time.Duration) history.Fault {
		f := fault(history.CutsPower, node, from, to)
		f.Effects = append(f.Effects, history.Kills)
		return f
	}
	// In each story, n1 gets a snapshot at 5 s.
	for _, c := range []struct {
		story  string
		faults []history.Fault
		met    int // how many of cutsAndSnapshots
	}{
		{"another member loses power", []history.Fault{cut("n2", 6, 7)}, 0},
		{"the power fails first", []history.Fault{cut("n1", 1, 4)}, 1},
		{"the power fails much later", []history.Fault{cut("n1", 20, 21)}, 2},
		{"the power fails at once", []history.Fault{cut("n1", 1, 4), cut("n1", 6, 7), cut("n1", 20, 21)}, 3},
		{"the member stands still in between", []history.Fault{fault(history.Freezes, "n1", 5, 19), cut("n1", 20, 21)}, 3},
		{"the snapshot comes during a sweep", []history.Fault{cut("n1", 1, 20)}, 3},
	} {
		h := run()
		h.Faults, h.Evidence = c.faults, []history.Evidence{{Node: "n1", Received: 1, ReceivedAt: []time.Duration{5 * time.Second}}}
		s := Of(h, []verdict.Result{found("hashes", "hash-mismatch", 0)})[0]
		for i, word := range cutsAndSnapshots {
			if s.Met(word) != (i < c.met) {
				t.Errorf("%s: %q is met: %t", c.story, word, s.Met(word))
			}
		}
	}
}
