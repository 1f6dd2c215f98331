package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/fit/storeclient"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Ready is a job whose programs exist, and whose client can send its load.
type Ready struct {
	campaign.Job
	Driver cluster.Driver   // the zero value in a simulation
	Client *clients.Program // nil = the driver's own, or it is simulated

	runner  *Runner
	store   *target.Store
	servers scenarios.Target // the scenario's target, with its builds of etcd as cluster.Spec names them
}

// Prepare builds what a job needs in real time, and starts its client program once. A simulation does both when it runs.
func (r *Runner) Prepare(ctx context.Context, job campaign.Job) (*Ready, error) {
	s := job.Scenario
	store, err := r.Admit(s)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(runnable(), r.checkMode(s, store), r.spareData(s)); err != nil {
		return nil, err
	}
	if store != nil {
		_ = fit.FollowLevel(s, store) // Admit has tried it
	}
	ready := &Ready{Job: job, runner: r, store: store}
	if r.Simulated {
		return ready, nil
	}
	if ready.Driver, err = r.Driver(s, store); err == nil && r.Place != nil {
		ready.Driver, err = r.Place(s, ready.Driver)
	}
	if err == nil {
		err = r.provide(ctx, s, store)
	}
	if err == nil {
		ready.servers, err = r.etcdServers(ctx, s.Target)
	}
	if err == nil {
		ready.Client, err = r.clientOf(ctx, s, store)
	}
	return ready, err
}

// Launcher returns the driver for a cluster that gets no load, and builds its server.
func (r *Runner) Launcher(ctx context.Context, s *scenarios.Scenario) (cluster.Driver, error) {
	store, err := r.Admit(s)
	if err = cmp.Or(err, runnable(), r.spareData(s)); err == nil {
		err = r.provide(ctx, s, store)
	}
	if err != nil {
		return cluster.Driver{}, err
	}
	return r.Driver(s, store)
}

// runnable refuses to begin a run where members could be neither stopped nor frozen.
func runnable() error {
	if runtime.GOOS != "windows" {
		return nil
	}
	return failure.Environment(errors.New("runs need Linux, macOS or FreeBSD; on Windows, stored runs can be checked, reported, compared, exported and served"))
}

// spareData refuses to store runs in the user's data, and to keep copies of it without permission.
func (r *Runner) spareData(s *scenarios.Scenario) error {
	if len(s.Target.From) == 0 || r.Etcd == nil {
		return nil
	}
	if r.Keep == harness.KeepAlways && !s.Target.Reveal {
		return failure.Usagef("--keep always would keep copies of your data in the run's directory; allow that with --reveal")
	}
	return failure.Usage(r.Etcd.Outside(s.Target.From, r.Root))
}

// Driver returns the driver of a scenario, whose store Admit has returned.
func (r *Runner) Driver(s *scenarios.Scenario, store *target.Store) (cluster.Driver, error) {
	if store != nil && store.API == target.EtcdAPI {
		return r.Etcd.Compatible(store.Driver(s.Load.Level)), nil
	}
	if store != nil {
		return store.Driver(s.Load.Level), nil
	}
	if at := slices.IndexFunc(r.Drivers, func(d cluster.Driver) bool { return d.Name == s.Target.Name }); at >= 0 {
		return r.Drivers[at], nil
	}
	return cluster.Driver{}, failure.Usage(scenarios.Unknown("target", s.Target.Name, r.Names().Targets))
}

// Build builds a scenario's programs ahead of its runs, for real or for simulated time.
func (r *Runner) Build(ctx context.Context, s *scenarios.Scenario) error {
	cfg, err := r.Simulation(s)
	if err != nil {
		return err
	}
	if r.Simulated {
		return WithCode(ctx, r.Simulator.Build(ctx, cfg))
	}
	if err := cmp.Or(runnable(), r.checkMode(s, cfg.Target)); err != nil {
		return err
	}
	return r.provide(ctx, s, cfg.Target)
}

// Simulation describes a scenario to the Simulator.
func (r *Runner) Simulation(s *scenarios.Scenario) (simulation.Config, error) {
	store, err := r.storeOf(s.Target)
	if err != nil {
		return simulation.Config{}, err
	}
	others, err := r.etcdBuilds(s.Target)
	return simulation.Config{Scenario: s, Target: store, EtcdBuilds: others, Store: r.Root}, err
}

// Traced returns which programs of a scenario a simulation would trace.
func (r *Runner) Traced(s *scenarios.Scenario) fit.Traced {
	store, _ := r.storeOf(s.Target) // a run reports a store that can't be found
	return fit.TracedOf(s, store)
}

// provide builds the release of etcd that a scenario names, or the packages of its target file, unless they exist.
func (r *Runner) provide(ctx context.Context, s *scenarios.Scenario, store *target.Store) (err error) {
	if err := fit.ProvideImages(ctx, store, r.Simulator.Building); err != nil {
		return WithCode(ctx, err)
	}
	if store != nil {
		err = fit.Provide(ctx, store)
	} else if s.Target.Etcd != "" {
		_, err = releases.Server(ctx, s.Target.Etcd, r.Simulator.Building)
	}
	return WithCode(ctx, err)
}

// clientOf returns the client program of a scenario or of its target file, or nil for Whitewater's own client.
func (r *Runner) clientOf(ctx context.Context, s *scenarios.Scenario, store *target.Store) (*clients.Program, error) {
	client, err := fit.ShellClient(s.Target.Client), error(nil)
	switch {
	case store != nil && store.API == "":
		client, err = storeclient.Of(s, store)
	case !HasClientProgram(s):
		return nil, nil
	case r.Etcd != nil:
		client, err = r.etcdClient(ctx, s.Target.Client)
	}
	if err == nil {
		err = fit.Handshake(ctx, s, store, &client)
	}
	if _, broken := errors.AsType[*cluster.EnvironmentError](err); broken {
		return nil, failure.Environment(err)
	}
	return &client, failure.Usage(err)
}

func (r *Runner) etcdClient(ctx context.Context, command string) (clients.Program, error) {
	client, builtIn := r.Etcd.FindClient(command)
	if !builtIn {
		return fit.ShellClient(command), nil
	}
	if words := strings.Fields(command); words[0] == "etcdctl" {
		if _, err := r.Etcd.Etcdctl(ctx, words[1:], r.Simulator.Building); err != nil {
			return client, fmt.Errorf("client %s: %w", client.Name, err)
		}
	}
	return client, nil
}

// WithCode gives an error of a build or a run its exit code.
func WithCode(ctx context.Context, err error) error {
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return failure.ErrInterrupted
	case errors.Is(err, simulation.ErrImpossible), errors.Is(err, harness.ErrNoPowerCuts), errors.Is(err, harness.ErrOtherFiles):
		return failure.Usage(err)
	}
	return failure.Environment(err)
}
