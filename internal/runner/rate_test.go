package runner

import (
	"testing"

	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestWhichRunsAdaptTheirRate(t *testing.T) {
	file := Change{Path: "target.name", Value: writeFile(t, "target.yaml", directTarget)}
	for name, c := range map[string]struct {
		scenario string
		changes  []Change
		want     bool
	}{
		"the default run":    {scenarios.DefaultName, []Change{file}, true},
		"etcd":               {scenarios.DefaultName, nil, false},
		"an explicit rate":   {scenarios.DefaultName, []Change{file, {Path: "load.rate", Value: "90/s"}}, false},
		"a claim":            {scenarios.DefaultName, []Change{file, {Path: "claims", Value: "read.p99 < 1s"}}, false},
		"a benchmark":        {"bench-puts", []Change{file}, false},
		"a fault experiment": {"calm", []Change{file, {Path: "faults.at", Value: "kill@1s+1s"}}, false},
	} {
		checked, err := localRunner().Check(t.Context(), Request{Name: c.scenario, Changes: c.changes})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := checked.Scenario.Load.Adaptive; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
