package runner

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// AskServer sets store.NotEtcd for a target file with etcd's API, if one of some subjects depends on that. Only a running server can tell, so
// the first call for a file makes a short run. If that fails, the store stays as it is, and the real run reports the error. store may be nil.
func (r *Runner) AskServer(ctx context.Context, s *scenarios.Scenario, store *target.Store, subjects []capability.Subject) {
	needsAdmin := func(subject capability.Subject) bool {
		return slices.Contains(subject.Requires, capability.OfLever(capability.Admin))
	}
	if store == nil || store.API == "" || r.Connects || SkipProbes || !slices.ContainsFunc(subjects, needsAdmin) {
		return
	}
	recorded, err := readOnce(&r.servers, s.Target.Name, func() (*harness.Recorded, error) { return r.runBriefly(ctx, s.Target, nil) })
	if err == nil {
		store.NotEtcd = recorded.History.Meta.NotEtcd
	}
}

// OutlivesRuns reports whether a target file with etcd's API leads to a store that keeps its data from one run to the next, as one does
// that runs elsewhere. Unless the store starts empty, that takes two short runs. store may be nil.
func (r *Runner) OutlivesRuns(ctx context.Context, s *scenarios.Scenario, store *target.Store) (bool, error) {
	if store == nil || store.API == "" || r.Simulated || SkipProbes {
		return false, nil
	}
	var began int64
	noteRevision := func(c *cluster.Cluster) { began = c.API.FirstRevision }
	const firstInEmptyStore = 2
	first, err := r.runBriefly(ctx, s.Target, noteRevision)
	if err != nil || began <= firstInEmptyStore {
		return false, err
	}
	_, err = r.runBriefly(ctx, s.Target, noteRevision)
	return err == nil && began > first.History.Meta.RevisionOffset, err
}

// runBriefly records a few requests to a target, without faults, and keeps no files. In real time, it passes the cluster to launched,
// which may be nil.
func (r *Runner) runBriefly(ctx context.Context, t scenarios.Target, launched func(*cluster.Cluster)) (*harness.Recorded, error) {
	s := scenarios.Default()
	s.Seed, s.Target = 1, t
	s.Target.Net = t.Net && (r.Simulated || ThisMachine(capability.OfFeature(capability.Namespaces)) == nil) // the real run may do without
	s.Load.Rate, s.Load.Duration, s.Load.Warmup, s.Load.Clients = 20, 200*time.Millisecond, 0, units.Count{N: t.Nodes}
	ready, err := r.Prepare(ctx, campaign.Job{Scenario: s})
	if err != nil {
		return nil, err
	}
	root, err := os.MkdirTemp("", "whitewater-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(root)
	if r.Simulated {
		return r.Simulator.Run(ctx, simulation.Config{Scenario: s, Target: ready.store, Store: root})
	}
	driver := ready.Driver
	driver.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		c, err := ready.Driver.Launch(ctx, spec)
		if err == nil && launched != nil {
			launched(c)
		}
		return c, err
	}
	return harness.Run(ctx, harness.Config{Scenario: s, Driver: driver, Store: root})
}
