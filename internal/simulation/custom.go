package simulation

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// CheckBuiltIn returns an error if a scenario has a fault or a workload that this program has added or changed. The harness inside a
// simulation is built from Whitewater's source alone, so it would lack the former, and use the original in place of the latter.
func CheckBuiltIn(s *scenarios.Scenario) error {
	for _, name := range s.Faults.Names() {
		if f, err := nemesis.Find(name); err == nil && !isAmong(f, nemesis.BuiltIn()) {
			return notBuiltIn("fault", name)
		}
	}
	for _, name := range s.Load.Workloads {
		if w, err := workloads.Find(name); err == nil && !isAmong(w, workloads.BuiltIn()) {
			return notBuiltIn("workload", name)
		}
	}
	return nil
}

func notBuiltIn(kind, name string) error {
	return impossible(fmt.Sprintf("the custom %s %q", kind, name), "a simulation is built from Whitewater's source alone, without your changes to its "+
		kind+"s; run it in real time (leave out Config.Simulate), or add the "+kind+" to Whitewater's source (docs/EXTENDING.md)")
}

// isAmong reports whether a list has an entry with the same fields. It compares their Go syntax, which has the addresses of functions,
// because == and reflect.DeepEqual can't compare those.
func isAmong[T any](entry T, list []T) bool {
	syntax := fmt.Sprintf("%#v", entry)
	return slices.ContainsFunc(list, func(other T) bool { return fmt.Sprintf("%#v", other) == syntax })
}
