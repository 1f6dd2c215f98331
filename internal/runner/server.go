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
	if answer, err := r.server(ctx, s.Target); err == nil {
		store.NotEtcd = answer.notEtcd
	}
}

// StartsWithData reports whether a target file with etcd's API leads to a store that has data, such as one that runs elsewhere. It makes
// the same short run as AskServer. A simulated store can't have any. store may be nil.
func (r *Runner) StartsWithData(ctx context.Context, s *scenarios.Scenario, store *target.Store) bool {
	if store == nil || store.API == "" || r.Simulated || SkipProbes {
		return false
	}
	answer, err := r.server(ctx, s.Target)
	return err != nil || answer.hadData // a store that didn't answer this time may have data, too
}

// serverAnswer is what a short run has shown about a server with etcd's API.
type serverAnswer struct {
	notEtcd string
	hadData bool
}

func (r *Runner) server(ctx context.Context, t scenarios.Target) (serverAnswer, error) {
	return readOnce(&r.servers, t.Name, func() (answer serverAnswer, err error) {
		recorded, err := r.runBriefly(ctx, t, func(c *cluster.Cluster) { answer.hadData = c.API != nil && c.API.HadData })
		if err == nil {
			answer.notEtcd = recorded.History.Meta.NotEtcd
		}
		return answer, err
	})
}

// runBriefly records a few requests to a target, without faults, and keeps no files. In real time, it passes the cluster to launched.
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
		if err == nil {
			launched(c)
		}
		return c, err
	}
	return harness.Run(ctx, harness.Config{Scenario: s, Driver: driver, Store: root})
}
