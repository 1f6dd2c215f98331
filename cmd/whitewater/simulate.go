package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/reports/terminal"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// simulating is the flag --simulate, with what the runs of one command share.
type simulating struct {
	on        bool
	parallel  bool // several runs go on at once
	simulator simulation.Simulator
	// original is the simulated run that a replay repeats, and seed is its seed; nil = there is none.
	original *store.Run
	seed     uint64
	halt     *halting // of a replay; nil = it doesn't stop
}

const simulateFlag = "simulate"

func (r *running) addSimulate(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&r.sim.on, simulateFlag, false, "run in simulated time, where a seed always gives the same run; builds the server with Go")
	r.sim.simulator.Source = whitewater.Source()
}

// followStored simulates if a stored run was simulated, unless the flag says otherwise.
func (r *running) followStored(cmd *cobra.Command, run *store.Run) {
	if !cmd.Flags().Changed(simulateFlag) {
		r.sim.on = simulation.Simulated(run)
	}
}

// useAllProcessors has a campaign carry out one simulation on each processor, because they don't disturb each other. Their progress would,
// so only their first lines are shown. If a kind of progress was asked for, they run one after the other.
func (r *running) useAllProcessors(c *campaign.Campaign) {
	if r.sim.on && (r.progress.value == "auto" || r.progress.value == "none" || *r.quiet) {
		c.Parallel = runtime.GOMAXPROCS(0)
		r.sim.parallel = c.Parallel > 1
	}
}

// canSimulate returns why a scenario can't be simulated, or nil.
func canSimulate(s *scenarios.Scenario) error {
	described, err := storeOf(s)
	if err == nil {
		err = simulation.Check(s, described)
	}
	if errors.Is(err, simulation.ErrImpossible) {
		return usage(err)
	}
	return err
}

// simulable leaves out the cells that can't be simulated, and says so.
func (a *app) simulable(all []scenarios.Cell) []scenarios.Cell {
	return slices.DeleteFunc(slices.Clone(all), func(c scenarios.Cell) bool {
		err := canSimulate(c.Scenario)
		if errors.Is(err, simulation.ErrImpossible) {
			fmt.Fprintf(a.err, "left out: %s: %v\n", c.Name, err)
		}
		return errors.Is(err, simulation.ErrImpossible)
	})
}

// checkSimulate refuses the flags that need real time.
func (r *running) checkSimulate() error {
	switch {
	case !r.sim.on:
	case r.place.options() != "":
		return usagef("--simulate can't be combined with%s: a simulation runs on this machine", r.place.options())
	case r.loadGenerators() > 1:
		return usagef("--simulate can't be combined with --generators: one process can send any simulated load")
	case *r.metricsAddr != "":
		return usagef("--simulate can't be combined with --metrics-addr: simulated rates and latencies aren't measurements")
	}
	return nil
}

// simulated carries out one job in simulated time, and judges it.
func (a *app) simulated(ctx context.Context, r *running, job campaign.Job, described *target.Store, progress terminal.Progress, i *interrupts) (*reports.Summary, error) {
	var begun *store.Run
	cfg := simulation.Config{
		Scenario: job.Scenario, Target: described, Store: *r.root, Schedule: job.Schedule, Progress: progress,
		Began: func(run *store.Run) { begun = run; i.owns(run.Path()) },
	}
	if r.sim.halt != nil {
		cfg.Halt, cfg.Progress = a.halt(r.sim.halt, func() *store.Run { return begun }), nil // the progress would draw over the stacks
	}
	exact, err := a.exactReplay(ctx, &r.sim, cfg)
	var recorded *harness.Recorded
	if err == nil {
		recorded, err = r.sim.simulator.Run(ctx, cfg)
	}
	progress.Close()
	for name, content := range job.Files {
		if err == nil {
			err = recorded.Run.Write(name, content)
		}
	}
	if err != nil {
		return nil, simulationError(ctx, err)
	}
	recorded.Fleeting = job.Fleeting
	sum, err := r.conclude(ctx, recorded, job.Scenario, i)
	if err != nil || !exact || ctx.Err() != nil || sum.Exit == reports.ExitEnvironment {
		return sum, err
	}
	return sum, a.compareReplay(r, recorded.Run, described != nil)
}

// simulationError gives an error of the simulator its exit code.
func simulationError(ctx context.Context, err error) error {
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return exit(reports.ExitInterrupt)
	case errors.Is(err, simulation.ErrImpossible), errors.Is(err, harness.ErrNoPowerCuts), errors.Is(err, harness.ErrOtherFiles):
		return usage(err)
	}
	return environment(err)
}

// exactReplay reports whether a run must have the history of the original one. If it repeats that and can't be exact, it says why.
func (a *app) exactReplay(ctx context.Context, sim *simulating, cfg simulation.Config) (bool, error) {
	if sim.original == nil || cfg.Scenario.Seed != sim.seed {
		return false, nil
	}
	reasons, err := sim.simulator.Changes(ctx, sim.original, cfg)
	if entry, finished := store.EntryOf(sim.original.Path()); !finished || entry.Verdict == "" || summary.Interrupted(entry.ExitCode) {
		reasons = append(reasons, "the run was interrupted")
	}
	if err == nil && len(reasons) > 0 {
		fmt.Fprintf(a.err, "whitewater: this replay can't be exact: %s\n", strings.Join(reasons, "; "))
	}
	return len(reasons) == 0, err
}

// compareReplay returns an error with the first difference if a replay's history isn't the original one. The store of a target file can
// read files that the run's record doesn't cover.
func (a *app) compareReplay(r *running, replay *store.Run, targetFile bool) error {
	d, err := simulation.FirstDifference(r.sim.original, replay)
	if err != nil {
		return environment(err)
	}
	if d == nil {
		if !r.silent() {
			fmt.Fprintf(a.err, "the history is that of run %s, byte for byte\n", r.sim.original.ID())
		}
		return nil
	}
	const shown = 600
	line := func(text string) string {
		return summary.Clip(cmp.Or(strings.TrimSpace(text), "(the history has ended)"), shown)
	}
	advice := "please report that as a bug of the simulation"
	if targetFile {
		advice = "unless the server reads a file below {here} that has changed, " + advice
	}
	return &ended{reports.ExitInternal, fmt.Errorf("the replay differs from line %d of the history on; %s\n   %s\n      %s\n   %s\n      %s",
		d.Line, advice, r.sim.original.Path(), line(d.Was), replay.Path(), line(d.Is))}
}
