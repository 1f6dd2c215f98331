package harness

import (
	"maps"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestWatchersAreSpreadOverTheMembers(t *testing.T) {
	for watchers, want := range map[int]map[history.NodeID]int{
		0: {"n1": 1, "n2": 1, "n3": 1}, 1: {"n1": 1}, 8: {"n1": 3, "n2": 3, "n3": 2}, scenarios.NoWatchers: {},
	} {
		h, sum := measureSmall(t, 0, func(s *scenarios.Scenario) {
			s.Target.Nodes, s.Load.Workloads, s.Load.Watchers, s.Load.Total = 3, []string{"watch-latency"}, watchers, 50
		})
		served := map[history.NodeID]int{}
		for _, w := range h.Watches {
			if w.Purpose == "load" && len(w.Responses) > 1 {
				served[w.Node]++
			}
		}
		if !maps.Equal(served, want) || sum.Exit != reports.ExitPass {
			t.Errorf("%d watchers: these got events: %v; exit code %d: %s", watchers, served, sum.Exit, sum.Reason)
		}
	}
}
