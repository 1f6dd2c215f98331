package scenarios

import (
	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/workloads"
)

// everyName has the names that Whitewater knows, for the tests of the built-in scenarios. Other tests use the few of known.
var everyName = catalogNames()

// catalogNames is like harness.Names. Importing that package here would make go test compile it a second time.
func catalogNames() Names {
	names := Names{Targets: known.Targets, Routine: nemesis.RoutineNames()}
	for _, check := range checker.All {
		names.Checks = append(names.Checks, check.Name)
	}
	for _, workload := range workloads.All {
		names.Workloads = append(names.Workloads, workload.Name)
	}
	for _, fault := range nemesis.All {
		names.Faults = append(names.Faults, fault.Name)
		if fault.Needs(nemesis.Links, nemesis.Edges) {
			names.Linked = append(names.Linked, fault.Name)
		}
	}
	return names
}
