package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

func replayCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "replay [RUN]",
		Short: "Repeat a stored run with the same scenario, seed, and faults",
		Long: "Repeat a stored run with the same scenario, the same seed (and so the same requests), and the same faults at the same\n" +
			"times. Timing still differs between runs, so a violation may not appear again at once: use --repeat and --until-fail.\n\n" +
			"A simulated run is simulated again, and has the same history, byte for byte. --simulate=false repeats it in real time.\n\n" +
			"With --stop-at, the whole simulated cluster pauses at the given time, and the members' stack traces are printed. With\n" +
			"--debug, it also waits for Delve to attach. The run then continues, and still has the same history.\n\n" +
			"If hunt or shrink has turned the run into a finding, and the server has changed since, one run proves little. replay\n" +
			"then runs the finding's regression test, which tries seeds until the bug reproduces or is ruled out.",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeRuns,
	}
	r := addRunning(cmd)
	r.addMachines(cmd)
	r.addSimulate(cmd)
	r.addParallel(cmd)
	rep := addRepeating(cmd)
	halt := addHalting(cmd)
	build := newOverrides(names())
	build.add(cmd, map[string]string{
		"etcd":   "etcd release to test instead of the run's server",
		"binary": "server binary to test instead of the run's server; for a simulation, a checkout or a version",
	})
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := r.out.check(); err != nil {
			return err
		}
		run, err := a.open(r.Root, args)
		if err != nil {
			return err
		}
		if run.Bare() {
			return usagef("%s is only a history: it has no scenario to repeat", run.ID())
		}
		if err := ownCluster(run); err != nil {
			return err
		}
		if why := needsGoTest(run); why != "" {
			return usagef("%s", why)
		}
		s, err := scenarioOf(run, names())
		if err != nil {
			return err
		}
		if cmd.Flags().Changed("etcd") || cmd.Flags().Changed("binary") {
			s.Target.Version = ""
		}
		if err := build.apply(s, *r.noClaims); err != nil {
			return err
		}
		r.Secure(s)
		if r.Generators > 1 && s.Faults.Overtime > 0 {
			s.Faults.Overtime = 0
			r.note("this replay had no overtime, because that needs a single load generator")
		}
		if _, err := r.Admit(s); err != nil {
			return err
		}
		stored, err := harness.Open(cmd.Context(), run)
		if err != nil {
			return environment(err)
		}
		rep.schedule = stored.Schedule
		r.untested.add(everyScenario, followup.Read(run).Gaps...) // the stored scenario lacks those faults on any machine
		if r.followStored(cmd, run); r.Simulated && simulation.Simulated(run) {
			r.Original = &runner.Original{Run: run, Seed: s.Seed, Log: a.err, Quiet: r.silent()}
			if err := r.Simulator.Follow(run); err != nil {
				return environment(err)
			}
		} else if r.Simulated {
			fmt.Fprintln(a.err, "whitewater: this replay can't be exact: the run wasn't simulated")
		}
		if r.halt, err = halt.resolve(cmd.Context(), stored, r, rep); err != nil {
			return err
		}
		if entry, _ := store.EntryOf(run.Path()); entry.ExitCode == reports.ExitViolation {
			rep.replays = run.ID()
		}
		if was, is := followup.Read(run).Build.Etcd, builds().Etcd; was != "" && was != is && s.Target.Binary == "" && s.Target.Etcd == "" {
			fmt.Fprintf(a.err, "whitewater: the run used etcd %s; this binary has etcd %s built in\n", was, is)
		}
		return a.replay(cmd, r, rep, run, s)
	}
	return cmd
}

// replay repeats a run. If it shows a finding and can't be repeated exactly, the finding's regression test takes its place.
func (a *app) replay(cmd *cobra.Command, r *running, rep *repeating, run *store.Run, s *scenarios.Scenario) error {
	retest, err := huntStore(r.Root).Retest(run)
	if err != nil {
		return err
	}
	var suite *regression.Suite
	var strategy suiteStrategy
	if retest != nil {
		retest.Trial.Target, retest.Trial.At = huntTarget(s), time.Now()
		suite, strategy = &retest.Suite, retest
	} else {
		suite, err = r.suiteOf(run, s)
		strategy = suite
	}
	if err != nil {
		return err
	}
	if suite == nil || r.halt != nil || a.repeatsExactly(cmd.Context(), r, s) {
		return a.repeat(cmd.Context(), r, rep, s)
	}
	test := suite.Tests[0]
	gate.BuildOf(s.Target)(&test.Scenario.Target)
	test.Simulated, r.Original = r.Simulated, nil
	return a.testFindings(cmd.Context(), r, rep, suite, strategy)
}

// suiteOf returns the regression test that shrink has saved with a run, or that the run was a part of; nil = there is none. s is the
// run's scenario.
func (r *running) suiteOf(run *store.Run, s *scenarios.Scenario) (*regression.Suite, error) {
	test := &regression.Test{Name: run.File(harness.ScenarioFile), Scenario: new(*s)}
	saved := run.File(regression.FileOfRun)
	if _, err := os.Stat(saved); err == nil {
		test.Name = saved
		test.Scenario, err = r.Load(saved)
		if err != nil {
			return nil, err
		}
	}
	if !test.Scenario.IsFinding() {
		return nil, nil
	}
	return &regression.Suite{Tests: []*regression.Test{test}}, nil
}

// repeatsExactly reports whether a replay must have the history of the original run. If it can't be built, the replay says why.
func (a *app) repeatsExactly(ctx context.Context, r *running, s *scenarios.Scenario) bool {
	cfg, err := r.Simulation(s)
	if err != nil || r.Original == nil {
		return false
	}
	a.showBuilds(r)
	changes, err := r.Simulator.Changes(ctx, r.Original.Run, cfg)
	return err != nil || len(changes) == 0
}

// ownCluster is the error of a run on a cluster that was not launched by us: only there can it be done again.
func ownCluster(run *store.Run) error {
	m := followup.Read(run)
	if m.Elsewhere == "" {
		return nil
	}
	return usagef("run %s used an existing cluster; to repeat it there, run\n   whitewater bench %s %s", run.ID(), escape.Shell(run.File(harness.ScenarioFile)), m.Elsewhere)
}

// needsGoTest says why only its Go test can repeat a run; "" = any command can.
func needsGoTest(run *store.Run) string {
	command, err := run.Read(runner.GoTestFile)
	if err != nil {
		return ""
	}
	return "run " + run.ID() + " had a server that a Go test built or configured, so only that test can repeat it: " + escape.Terminal(strings.TrimSpace(string(command)))
}
