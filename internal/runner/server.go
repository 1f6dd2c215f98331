package runner

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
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
	if first, err := r.firstBriefRun(ctx, s.Target); err == nil {
		store.NotEtcd = first.meta.NotEtcd
	}
}

// OutlivesRuns reports whether a target file with etcd's API leads to a store that keeps its data from one run to the next, as one does
// that runs elsewhere. Unless the store starts empty, that takes two short runs. store may be nil.
func (r *Runner) OutlivesRuns(ctx context.Context, s *scenarios.Scenario, store *target.Store) (bool, error) {
	if store == nil || store.API == "" || r.Simulated || SkipProbes {
		return false, nil
	}
	const firstInEmptyStore = 2
	first, err := r.firstBriefRun(ctx, s.Target)
	if err != nil || first.firstRevision <= firstInEmptyStore {
		return false, err
	}
	second, err := r.runBriefly(ctx, s.Target)
	return err == nil && second.firstRevision > first.meta.RevisionOffset, err
}

// briefRun is what a few requests have shown about a store.
type briefRun struct {
	meta          history.Meta
	firstRevision int64 // 0 in simulated time
}

// firstBriefRun only runs a target file the first time that it is asked about it.
func (r *Runner) firstBriefRun(ctx context.Context, t scenarios.Target) (briefRun, error) {
	return readOnce(&r.servers, t.Name, func() (briefRun, error) { return r.runBriefly(ctx, t) })
}

// runBriefly sends a few requests to a target, without faults, and keeps no files.
func (r *Runner) runBriefly(ctx context.Context, t scenarios.Target) (run briefRun, err error) {
	s := scenarios.Default()
	s.Seed, s.Target = 1, t
	s.Target.UpgradeFrom, s.Target.Upgrades = "", nil
	s.Target.Net = t.Net && (r.Simulated || thisMachine(capability.OfFeature(capability.Namespaces)) == nil) // the real run may do without
	s.Load.Rate, s.Load.Duration, s.Load.Warmup, s.Load.Clients = 20, 200*time.Millisecond, 0, units.Count{N: t.Nodes}
	ready, err := r.Prepare(ctx, campaign.Job{Scenario: s})
	if err != nil {
		return run, err
	}
	root, err := os.MkdirTemp("", "whitewater-")
	if err != nil {
		return run, err
	}
	defer os.RemoveAll(root)
	driver := ready.Driver
	driver.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		c, err := ready.Driver.Launch(ctx, spec)
		if err == nil {
			run.firstRevision = c.API.FirstRevision
		}
		return c, err
	}
	var recorded *harness.Recorded
	if r.Simulated {
		recorded, err = r.Simulator.Run(ctx, simulation.Config{Scenario: s, Target: ready.store, Store: root})
	} else {
		recorded, err = harness.Run(ctx, harness.Config{Scenario: s, Driver: driver, Store: root})
	}
	if err == nil {
		run.meta = recorded.History.Meta
	}
	return run, err
}
