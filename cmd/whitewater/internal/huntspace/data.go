package huntspace

import (
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/harness/campaign/hunt"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// spareData keeps a hunt in a store that has data from sending requests that affect all of its keys, unless the user has named their
// workload or fault. It narrows the workloads, and returns the gaps of the operations and faults that the hunt must do without.
func spareData(space *hunt.Space, o Options) (gaps capability.Gaps) {
	leaveOut := func(role capability.Role, name, flag string) {
		if len(gaps.About(role, name)) == 0 {
			lack := capability.Lack{Reason: "the store has data that this would affect", Remedy: "choose it with " + flag}
			gaps = append(gaps, capability.Gap{Role: role, Subject: name, Demand: capability.Optional, Provider: capability.Store, Lack: lack})
		}
	}
	for _, f := range space.Faults {
		if !o.Faults && f.Needs(nemesis.Admin) {
			leaveOut(capability.Fault, f.Name, "--nemesis")
		}
	}
	for i, w := range space.Workloads {
		mix := maps.Clone(w.Params.Mix)
		for _, operation := range slices.Sorted(maps.Keys(mix)) {
			if !o.Workloads && slices.Contains(w.Sends(map[string]int{operation: 1}), history.Compact) {
				delete(mix, operation)
				leaveOut(capability.Operation, operation, "--workload")
			}
		}
		space.Workloads[i].Params.Mix = mix
	}
	return gaps
}

// withoutRawCalls leaves test programs out of a real-time hunt in a gRPC store, unless the user has chosen them. They call any method, with
// keys that have no prefix, and nothing tells whether the store has data.
func (c *candidates) withoutRawCalls(space *hunt.Space) capability.Gaps {
	isGRPC := c.store != nil && c.store.Described != nil && c.store.Described.Is(described.GRPC)
	if !isGRPC || c.simulated || c.options.NamesPrograms || space.Programs == "" {
		return nil
	}
	space.Programs = ""
	lack := capability.Lack{Reason: "their gRPC calls could change data that the store has", Remedy: "choose them with --programs also"}
	return capability.Gaps{{Role: capability.Option, Subject: "test programs", Demand: capability.Optional, Provider: capability.Store, Lack: lack}}
}
