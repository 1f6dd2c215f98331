package explain

import (
	"testing"

	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestProvoke(t *testing.T) {
	ownRequests := func(s *scenarios.Scenario, _ scenarios.Disturbances) float64 {
		if s.Seed == firstSeed {
			return 1
		}
		return 0
	}
	for name, c := range map[string]struct {
		world
		reproduces, needsPause bool
		maxRuns                int
	}{
		"a bug that needs the requests of its seed": {world{chance: ownRequests}, true, false, fewSeeds},
		"a race":                       {world{chance: ifPaused(.8, guilty)}, true, true, 80},
		"a bug that never shows again": {world{chance: always(0)}, false, false, 120},
	} {
		t.Run(name, func(t *testing.T) {
			l, question := c.inquire(t, t.TempDir())
			s := Provoke(l, question)
			if (s != nil) != c.reproduces || l.Runs > c.maxRuns {
				t.Fatalf("after %d runs, the scenario is %+v", l.Runs, s)
			}
			if s == nil {
				return
			}
			branch := s.Timing.Branch
			if s.Seed != firstSeed || branch.At != experiment.EarliestBranch || pausesAt(branch.Disturbances, guilty) != c.needsPause {
				t.Errorf("seed %d has the branch %+v", s.Seed, branch)
			}
		})
	}
}
