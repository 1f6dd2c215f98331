package harness

import (
	"context"

	"github.com/whitewater-kv/whitewater/harness/internal/demand"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/harness/internal/monitor"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// reserve fits a plan to the machine's limits, and waits until the runs beside it leave room. Simulations and stores inside this process
// need no lease.
func (cfg Config) reserve(ctx context.Context, plan *Plan) (r live.Resources, warnings []string, err error) {
	usesSockets := cfg.Client != nil || traits.OfDriver(cfg.Scenario.Target.Name, cfg.Driver.Name).Has(traits.Processes)
	if cfg.Simulated || !usesSockets {
		return r, nil, nil
	}
	budget.ShareFileLimit()
	needs := cfg.demand(plan)
	if warnings, err = needs.Fit(budget.Process.Limits()); err != nil {
		return r, nil, err
	}
	defer cfg.waits().For("other runs to release open files or processes")()
	r.AddedClient = needs.AddedClient()
	r.Lease, err = budget.Process.Reserve(ctx, needs.Expected())
	return r, warnings, err
}

func (cfg Config) demand(plan *Plan) demand.Run {
	spec := SpecOf(cfg.Scenario)
	return demand.Run{
		Plan:       plan,
		Members:    spec.Nodes,
		Transport:  cfg.transport(),
		Direct:     spec.Direct,
		Networks:   cfg.Scenario.Target.Net,
		TargetFile: cfg.Client != nil && traits.Of(cfg.Scenario.Target.Name).Has(traits.Described), // one with api: etcd has etcd's clients
		Elastic:    isElastic(cfg.Scenario),
	}
}

// isElastic reports whether a scenario leaves the number of clients open for all of its workloads.
func isElastic(s *scenarios.Scenario) bool {
	for _, workload := range s.Load.Workloads {
		count, own := s.Load.OwnClients[workload]
		if !own {
			count = s.Load.Clients
		}
		if count.Most <= count.For(s.Target.Nodes) {
			return false
		}
	}
	return true
}

func (cfg Config) transport() demand.Transport {
	switch {
	case cfg.Client == nil:
		return demand.Multiplexed
	case cfg.Client.BuiltIn == nil:
		return demand.Program
	case cfg.Client.BuiltIn.API.Protocol == described.GRPC:
		return demand.Multiplexed
	}
	return demand.PerRequest
}

// RoomLeft returns a function that fails when the memory or the disk of a run is nearly full. A simulation needs that from outside,
// because it only gets fixed answers about its machine.
func RoomLeft(run *store.Run) func() error { return monitor.RoomLeft(run) }
