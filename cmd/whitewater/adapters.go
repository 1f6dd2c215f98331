package main

import (
	"context"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/internal/escape"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// These names lead to internal/runner, until their last callers use it themselves.

var (
	hasFaults, impossible   = runner.HasFaults, runner.ImpossibleHere
	quoted, simulationError = escape.Shell, runner.WithCode
	parseClaims             = harness.ParseClaims
	syncing                 sync.Mutex
)

func (r *running) sync() {
	syncing.Lock()
	defer syncing.Unlock()
	if r.Simulated != r.sim.on {
		r.Simulated = r.sim.on
	}
}

func storeOf(s *scenarios.Scenario) (*target.Store, error) { return newRunner().Admit(s) }

func driver(s *scenarios.Scenario, store *target.Store) (cluster.Driver, error) {
	return newRunner().Driver(s, store)
}

func (a *app) provide(ctx context.Context, s *scenarios.Scenario, quiet bool) error {
	r := newRunner()
	if !quiet {
		r.Simulator.Building = a.building
	}
	return r.Build(ctx, s)
}

func runnable() error { return nil } // provide asks that

func canSimulate(s *scenarios.Scenario) error {
	store, err := storeOf(s)
	if err != nil {
		return err
	}
	return runner.WithCode(context.Background(), simulation.Check(s, store))
}
