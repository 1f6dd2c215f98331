package huntspace

import (
	"context"

	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// This file keeps a hunt with default settings away from data that isn't its own.

// spareData refuses a hunt in a store that outlives its runs, unless the user has chosen the workloads and faults. The usual ones compact
// and defragment it, change its members, and keep adding keys.
func (c *candidates) spareData(ctx context.Context, r *runner.Runner) error {
	if c.options.Workloads && c.options.Faults {
		return nil
	}
	outlives, err := r.OutlivesRuns(ctx, c.base, c.store)
	if outlives {
		return failure.Usagef("%s leads to a store that keeps its data between runs, and a hunt would compact, defragment, and fill it; "+
			"let the command start a new store in {data}, or choose what to send with --workload and --nemesis", c.base.Target.Name)
	}
	if r.UsesWorkers { // the store may only start on their machines
		return nil
	}
	return runner.WithCode(ctx, err)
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
