package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/harness/internal/faults"
	"github.com/whitewater-kv/whitewater/harness/internal/judge"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/harness/internal/monitor"
	"github.com/whitewater-kv/whitewater/harness/internal/quota"
	"github.com/whitewater-kv/whitewater/harness/internal/survey"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
	"github.com/whitewater-kv/whitewater/internal/machine/valuetrace"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// record launches the cluster, drives it, and ends it.
func (cfg Config) record(ctx context.Context, plan Plan, resources live.Resources, rec *history.Recorder, r *Recorded) (err error) {
	if free, known := room.Disk(r.Run.Path()); known {
		if err := monitor.DiskFor(plan, cfg.Store, free); err != nil {
			return err
		}
	}
	redactor := secrets.OfRun(cfg.Driver.Secrets)
	redactLogs, err := guardLogs(r.Run, redactor)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, redactLogs()) }()
	logs, err := openLogs(r.Run, cfg.Scenario.Checker.PowerCuts)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, logs.close()) }()
	spec := SpecOf(cfg.Scenario)
	spec.Dir, spec.Own, spec.Since = r.Run.Path(), r.Run.Own, rec.Now
	spec.Log, spec.ClientLog, spec.Written = logs.own, logs.clients, logs.written
	spec.Preparing, spec.Waiting, spec.Forming = cfg.preparing, cfg.waiting, faults.Forming(&plan, rec)
	needs := plan.Schedule.Needs // these levers make members slower, so they are only there for faults that use them
	spec.Disks, spec.Packets, spec.Snapshots = needs(nemesis.Disks), needs(nemesis.Packets), needs(nemesis.Snapshots)
	spec.Compacts = plans.LoadCompacts(&plan)
	var programs *clients.Pool
	if cfg.Client != nil {
		programs = &clients.Pool{Program: *cfg.Client, Dir: r.Run.File(clientsFolder), Timeout: plan.Timeout, Now: rec.Now, Own: r.Run.Own}
		programs.Program.Redactor = redactor
		spec.Program = programs.ForDriver()
		spec.Program.EndpointOnly = cfg.Client.BuiltIn != nil && resources.Lease != nil
		defer programs.CloseIdle() // after an error
	}
	files := survey.WatchFileNames(cfg.Scenario, &spec)
	activities := survey.WatchActivities(&plan, &spec)
	values := survey.TraceValues(&plan, rec)

	budget := quota.NewBudget(&plan)
	budget.Connections.Undisturbed = live.Undisturbed(&plan)
	defer budget.Connections.Close()

	launched := cfg.waits().For("the members to start")
	c, err := cfg.Driver.Launch(storebudget.With(valuetrace.With(ctx, values), budget), spec)
	launched()
	if err != nil {
		return err
	}
	defer files.Collect(rec)()
	defer activities.Collect(r.Run)()
	defer func() {
		defer cfg.waits().For("the members to stop")()
		err = errors.Join(err, c.Close())
	}()
	run := live.New(c, plan, rec, logs.own)
	run.Folder, run.Plan.Meta.Nodes, run.Redactor = r.Run, c.Nodes, redactor
	run.Resources, run.Waits, run.Values = resources, cfg.waits(), values
	if c.Capacity != nil {
		run.Budget, run.Connections = budget, &budget.Connections
	}
	if err := cfg.hideData(run, r); err != nil {
		return err
	}
	followAPI(run)
	rec.UpdateMeta(func(m *history.Meta) { cfg.describe(c, m) })
	if cfg.Simulated {
		c.Usage = nil // computing takes no simulated time
	} else {
		run.Meter.Beside(c, spec.Dir)
	}
	cfg.Progress.Event(0, fmt.Sprintf("%s × %d: up after %.1f s", strings.TrimSpace(c.Driver+" "+c.Version), len(c.Nodes), rec.Now().Seconds()))
	logs.own.Info("launched", "version", c.Version, "nodes", c.Nodes, "schedule", plan.Schedule.String())
	return cfg.supervise(ctx, run, programs, r)
}

// supervise drives a cluster that is up, with everything that watches and measures a run beside it. programs may be nil.
func (cfg Config) supervise(ctx context.Context, run *live.Run, programs *clients.Pool, r *Recorded) error {
	c, rec := run.Cluster, run.Rec
	loading, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	defer context.AfterFunc(ctx, func() { run.Interrupted.Store(true) })()
	guard, err := quota.NewGuard(ctx, c, &run.Plan, run.Budget, cfg.Quota, func() { stop(nil) })
	defer func() { r.Space = guard.Space() }()
	if err != nil {
		return err
	}
	finishGuard := sync.OnceValue(guard.Watch(context.WithoutCancel(ctx)))
	defer finishGuard()
	cfg.announcePace(run, guard.Keys())
	run.Plan.Dial = c.DialProxy // what else is sent shows the members themselves
	if programs != nil {
		if err := useClientProgram(loading, run, programs, cfg.waiting); err != nil {
			return cmp.Or(finishGuard(), err)
		}
	}
	if c.Dial == nil {
		return fmt.Errorf("%s can only be reached by a client program: harness.Config: Client is missing", c.Driver)
	}
	watched := monitor.Config{Scenario: cfg.Scenario, Progress: cfg.Progress, Live: cfg.Live, Streamed: cfg.Streamed}
	if cfg.Scenario.Abort.Claims {
		if watched.Claims, err = judge.ParseClaims(cfg.Scenario.Claims); err != nil {
			return err
		}
	}
	if !cfg.Simulated { // simulations don't measure, and the memory of the real machine must not change them
		defer room.SteadyHeap()()
	}
	finishMonitor := monitor.Start(loading, stop, run, watched)
	var leaks *survey.LeakSearch
	if cfg.Inventory != nil && cfg.Scenario.Checker.Leaks {
		leaks = survey.SearchLeaks(loading, cfg.Inventory, c, run.Plan.Warmup+run.Plan.Duration)
	}
	run.Meter.Start()

	err = Drive(loading, run)

	measured := run.Waits.For("an fsync")
	run.Meter.Finish(&r.Fidelity)
	measured()
	if programs != nil {
		endPrograms(run, programs, r)
	}
	leaks.Finish(loading, rec)
	survey.WriteObserved(run, leaks)
	if monitor.Completes(loading) && ctx.Err() == nil {
		count := rec.History().FaultCount()
		rec.UpdateMeta(func(m *history.Meta) { m.Interrupted, m.Planned = false, count })
	}
	var noticed error
	r.Online, noticed = finishMonitor()
	cleanedUp := run.Waits.For("the cleanup")
	outOfSpace := finishGuard()
	cleanedUp()
	if guard.Evicted() { // the store was configured to do that, so a missing key isn't a lost write
		rec.UpdateMeta(func(m *history.Meta) { m.Lossy = true })
	}
	return errors.Join(outOfSpace, err, noticed, survey.WriteValues(run))
}

// announcePace says so if the budget's pace makes a benchmark take much longer than its load.
func (cfg Config) announcePace(run *live.Run, keys float64) {
	const noticeable = 30 // seconds
	if rate := run.Budget.Rate(); rate > 0 && keys/rate > noticeable {
		cfg.waiting(fmt.Sprintf("at %.0f/s, each pass over the keys, such as the final reads, takes %.0f s; "+
			"to save time, raise --max-rate or lower --key-space-size", rate, keys/rate))
	}
}

// waiting shows what keeps the load from beginning.
func (cfg Config) waiting(what string) {
	cfg.waits().Explained()
	cfg.Progress.Event(0, verdict.ClipLine(what, 300))
}

// preparing shows how far a long step before the launch is.
func (cfg Config) preparing(what string, done, of int64) {
	if cfg.Preparing != nil {
		cfg.waits().Explained()
		cfg.Preparing(what, done, of)
	}
}

// waits returns the display of long waits, or nil in a simulation.
func (cfg Config) waits() *live.Waits {
	waits, _ := cfg.Progress.(*live.Waits)
	return waits
}

// describe notes what a cluster is.
func (cfg Config) describe(c *cluster.Cluster, m *history.Meta) {
	m.Target, m.Version, m.Nodes = c.Driver, c.Version, c.Nodes
	m.ElectionTimeout, m.RecoveryTimeout = c.ElectionTimeout, c.RecoveryTimeout
	m.Settings, m.Setup = c.Settings, plans.SetupOf(&cfg.Scenario.Target)
	m.Overrides, m.Traits = c.Overrides, cfg.traitsOf(c)
	m.Lossy, m.Front, m.Detour = c.Lossy, SpecOf(cfg.Scenario).Front, c.Detour
	if cfg.Generators > 1 && c.Post != nil { // they send the load from the members' machines
		m.Detour = ""
	}
	if profile := cfg.Driver.Profile; profile != nil {
		m.Promised = profile(c.Version).Promises
	}
}

// traitsOf returns the traits that a run records. A store's speed only counts as unknown if the run measures its start-up time, which takes
// real time, and a client other than etcd's.
func (cfg Config) traitsOf(c *cluster.Cluster) []string {
	all := traits.OfDriver(cfg.Scenario.Target.Name, c.Driver)
	if cfg.Simulated || cfg.Client == nil {
		all = slices.DeleteFunc(all, func(trait string) bool { return trait == traits.UnknownSpeed })
	}
	return append(all, plans.TraitsOf(cfg.Scenario.Load)...)
}
