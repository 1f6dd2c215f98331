package generate

import (
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Only a store with the promise gets these scenarios. They have lists, and lose none of their steps to an overlap.
func TestRetriesNeedThePromise(t *testing.T) {
	for _, promises := range [][]string{nil, {history.ExactlyOnce}} {
		sp := ofTargetFile()
		sp.Workloads, sp.Election = append(sp.Workloads, workloads.ListAppend), history.Tempo(0)
		sp.Profile = func(string) profile.Profile { return profile.Profile{Promises: promises} }
		g := newRetries(drawing(t, 1, sp)).(retries)
		for n := range 8 {
			proposed := g.Propose(newRandom(1, "test", n))
			if len(proposed) != len(promises)*len(g.templates) {
				t.Fatalf("with the promises %v, there are %d scenarios", promises, len(proposed))
			}
			for i, c := range proposed {
				s, seed := c.Scenario, g.templates[i].first
				if !valid(s) || len(s.Faults.At) != len(seed.Faults.At) || s.Load.Workloads[0] != workloads.ListAppend.Name {
					t.Errorf("%s has the workloads %v and the faults %v", g.templates[i].name, s.Load.Workloads, s.Faults.At)
				}
			}
		}
	}
}
