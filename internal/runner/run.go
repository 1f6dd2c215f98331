package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/winddown"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/store"
)

// Watching is how a caller follows a run.
type Watching struct {
	harness.Config                  // its Progress, Began, Live, Preparing, Streamed, and Quota are used
	Halt           *simulation.Halt // nil = a simulation doesn't stop
	// Recorded is called before the run is judged, and returns the options of its reports. untested is what only its schedule has left out.
	Recorded func(r *harness.Recorded, untested []history.Coverage) reports.Options
}

// BeforeLaunch lets tests see and change what any entry point has decided to run. Otherwise, it is nil.
var BeforeLaunch func(*harness.Config)

// Run carries out the job, and judges what was recorded, also if ctx ends the load early.
func (ready *Ready) Run(ctx context.Context, w Watching) (*reports.Summary, error) {
	if err := ready.confirm(ctx); err != nil {
		return nil, err
	}
	if ready.runner.Simulated {
		return ready.simulate(ctx, w)
	}
	var recorded *harness.Recorded
	var err error
	if workers := ready.runner.Workers; workers != nil {
		recorded, err = workers.carryOut(ctx, ready)
	} else {
		recorded, err = ready.record(ctx, w.Config)
	}
	if err != nil {
		return nil, WithCode(context.WithoutCancel(ctx), err)
	}
	recorded.Fleeting = ready.Fleeting
	return ready.judge(ctx, recorded, w)
}

// record carries out the job in real time on this machine.
func (ready *Ready) record(ctx context.Context, cfg harness.Config) (*harness.Recorded, error) {
	cfg.Scenario, cfg.Schedule, cfg.Client = ready.Scenario, ready.Schedule, ready.Client
	cfg.Store, cfg.Generators = ready.runner.Root, ready.runner.Generators
	cfg.Driver = ready.Driver
	cfg.Driver.Launch = ready.launch
	if BeforeLaunch != nil {
		BeforeLaunch(&cfg)
	}
	return harness.Run(ctx, cfg)
}

func (ready *Ready) launch(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
	spec.KeepData = ready.runner.Keep != harness.KeepNever
	if t := ready.servers; t.HasOtherBuilds() || t.Binary != ready.Scenario.Target.Binary {
		spec.Binary, spec.UpgradeFrom, spec.Upgrades = t.Binary, t.UpgradeFrom, t.Upgrades
	}
	c, err := ready.Driver.Launch(ctx, spec)
	if err != nil {
		return nil, err
	}
	if want := ready.Scenario.Target.Version; want != "" && !strings.HasPrefix(c.Version+".", want+".") {
		return nil, errors.Join(&cluster.EnvironmentError{
			Doing: "check the members' version", Err: fmt.Errorf("expected %s, got %s", want, c.Version),
			Hint: "choose another --etcd or --binary",
		}, c.Close())
	}
	return c, nil
}

func (ready *Ready) judge(ctx context.Context, recorded *harness.Recorded, w Watching) (*reports.Summary, error) {
	var untested []history.Coverage
	if ready.Schedule == nil {
		untested = ready.runner.undrawn(ready.Scenario, recorded.Schedule)
	}
	options := Accepting(ready.Scenario, w.Recorded(recorded, untested))
	sum, err := harness.Judge(winddown.Context(ctx), recorded, ready.Scenario, ready.runner.Keep, options)
	if err == nil && (len(sum.Symptoms) > 0 || ready.Scenario.IsFinding()) {
		sum.Build = ready.identify(recorded)
	}
	return sum, failure.Environment(err)
}

func (ready *Ready) simulate(ctx context.Context, w Watching) (*reports.Summary, error) {
	r := ready.runner
	others, _ := r.etcdBuilds(ready.Scenario.Target) // Admit has found them
	cfg := simulation.Config{
		Scenario: ready.Scenario, Target: ready.store, EtcdBuilds: others, Store: r.Root, Schedule: ready.Schedule,
		Progress: w.Progress, Began: w.Began, Halt: w.Halt,
	}
	exact, err := r.exactReplay(ctx, cfg)
	var recorded *harness.Recorded
	if err == nil {
		recorded, err = r.Simulator.Run(ctx, cfg)
	}
	for name, content := range ready.Files {
		if err == nil {
			err = recorded.Run.Write(name, content)
		}
	}
	if err != nil {
		return nil, WithCode(ctx, err)
	}
	recorded.Fleeting = ready.Fleeting
	sum, err := ready.judge(ctx, recorded, w)
	if err != nil || !r.repeatsOriginal(cfg) || ctx.Err() != nil || sum.Exit == reports.ExitEnvironment {
		return sum, err
	}
	switch {
	case r.Traced(ready.Scenario).Any():
		r.Original.compareTracedReplay(recorded.Run, exact)
	case exact:
		err = r.Original.compareReplay(recorded.Run, ready.store != nil)
	}
	return sum, err
}

// Original is the simulated run that a replay repeats.
type Original struct {
	*store.Run
	Seed  uint64
	Log   io.Writer // is told whether the replay is exact
	Quiet bool      // it is only told if not
}

func (r *Runner) repeatsOriginal(cfg simulation.Config) bool {
	return r.Original != nil && cfg.Scenario.Seed == r.Original.Seed
}

// exactReplay reports whether a run must have the history of the original one. If it repeats that and can't be exact, it says why.
func (r *Runner) exactReplay(ctx context.Context, cfg simulation.Config) (bool, error) {
	if !r.repeatsOriginal(cfg) {
		return false, nil
	}
	reasons, err := r.Simulator.Changes(ctx, r.Original.Run, cfg)
	if entry, finished := store.EntryOf(r.Original.Path()); !finished || entry.Verdict == "" || summary.Interrupted(entry.ExitCode) {
		reasons = append(reasons, "the run was interrupted")
	}
	if err == nil && len(reasons) > 0 {
		outlook := "can't be exact"
		if r.Traced(cfg.Scenario).Any() { // many changes of the host make no difference
			outlook = "may not be exact"
		}
		fmt.Fprintf(r.Original.Log, "whitewater: this replay %s: %s\n", outlook, strings.Join(reasons, "; "))
	}
	return len(reasons) == 0, err
}

// compareTracedReplay says whether a replay's history is the original one. A difference is no error, because the determinism check only
// covers what a store does in a short run.
func (o *Original) compareTracedReplay(replay *store.Run, expected bool) {
	switch err := o.compareReplay(replay, false); {
	case err != nil && expected:
		fmt.Fprintln(o.Log, "whitewater:", err)
	case err != nil:
		fmt.Fprintln(o.Log, "whitewater: the history differs from the original one")
	}
}

// compareReplay returns an error with the first difference if a replay's history isn't the original one. The store of a target file can
// read files that the run's record doesn't cover.
func (o *Original) compareReplay(replay *store.Run, targetFile bool) error {
	d, err := simulation.FirstDifference(o.Run, replay)
	if err != nil {
		return failure.Environment(err)
	}
	if d == nil {
		if !o.Quiet {
			fmt.Fprintf(o.Log, "the history is that of run %s, byte for byte\n", o.ID())
		}
		return nil
	}
	const shown = 600
	line := func(text string) string {
		return verdict.ClipLine(cmp.Or(strings.TrimSpace(text), "(the history has ended)"), shown)
	}
	advice := "please report that as a bug in the simulator"
	if targetFile {
		advice = "unless the server reads a file below {here} that has changed, " + advice
	}
	return fmt.Errorf("the replay differs from line %d of the history on; %s\n   %s\n      %s\n   %s\n      %s",
		d.Line, advice, o.Path(), line(d.Was), replay.Path(), line(d.Is))
}
