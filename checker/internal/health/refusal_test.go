package health

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// All members look healthy, and serve no reads through a client program. Only a refusal of the store's own clears the client of suspicion.
func TestAStoreThatRefusesForGoodHasNotRecovered(t *testing.T) {
	for unserved, want := range map[string]string{
		"read: stream 17 not found":                   `reads fail with "stream … not found"`,
		"read: deadline exceeded":                     "",
		"read: EOF":                                   "",
		"no read has succeeded in this run: KeyError": "",
	} {
		h := &history.History{Meta: history.Meta{
			Nodes: []history.NodeID{"n1", "n2", "n3"}, Client: "client", Simulated: true, Healed: time.Second, Converged: time.Second, FinalStart: time.Second,
		}}
		for _, node := range h.Meta.Nodes {
			h.Statuses = append(h.Statuses, history.Status{At: time.Minute, Node: node, Up: true, State: "running", Unserved: unserved})
		}
		r := Recovery(t.Context(), h, verdict.Limits{})
		if want == "" && r.Verdict != verdict.Unknown || want != "" && (r.Verdict != verdict.Fail || r.Counterexample[0].Finding.Variant != want) {
			t.Errorf("%s: %s: %+v", unserved, r.Verdict, r.Counterexample)
		}
	}
}
