package runner

import (
	"cmp"
	"context"
	"errors"

	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// OnlySimulatedOnRequest returns why a hunt in a store stays in real time unless the user asks for a simulation, or nil.
func OnlySimulatedOnRequest(s *scenarios.Scenario, store *target.Store) error {
	switch traced := fit.TracedOf(s, store); {
	case traced.Client || traced.Commands:
		return errors.New("tracing client programs and commands is slow; add --simulate to do it anyway")
	case traced.Server && store == nil:
		return errors.New("an etcd binary is only traced with --simulate; --etcd or a checkout is faster, and has code coverage")
	}
	return nil
}

// TracingDrawback returns why a hunt shouldn't trace the store of a scenario by default, or nil. It may run that store briefly.
func (r *Runner) TracingDrawback(ctx context.Context, s *scenarios.Scenario) error {
	if r.UsesWorkers {
		return errors.New("traced servers only run on this machine")
	}
	cfg, err := r.Simulation(s)
	if err != nil {
		return err
	}
	if why := cmp.Or(checkSimulation(s, cfg.Target), OnlySimulatedOnRequest(s, cfg.Target), machineObstacle(s, cfg.Target)); why != nil {
		return why
	}
	return r.Simulator.TracingDrawback(ctx, cfg)
}
