package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/store"
)

func replayCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "replay [RUN]",
		Short: "Repeat a stored run with the same scenario, seed, and faults",
		Long: "Repeat a stored run with the same scenario, the same seed (and so the same requests), and the same faults at the same\n" +
			"times. Timing still differs between runs, so a violation may not appear again at once: use --repeat and --until-fail.\n\n" +
			"A simulated run is simulated again, and has the same history, byte for byte. --simulate=false repeats it in real time.",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeRuns,
	}
	r := addRunning(cmd)
	r.addHosts(cmd)
	r.addGenerators(cmd)
	r.addSimulate(cmd)
	rep := addRepeating(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := r.out.check(); err != nil {
			return err
		}
		run, err := a.open(*r.root, args)
		if err != nil {
			return err
		}
		if run.Bare() {
			return usagef("%s is only a history: it has no scenario to repeat", run.ID())
		}
		if err := ownCluster(run); err != nil {
			return err
		}
		s, err := scenarioOf(run, names())
		if err != nil {
			return err
		}
		if *r.noClaims {
			s.Claims = nil
		}
		stored, err := harness.Open(cmd.Context(), run)
		if err != nil {
			return environment(err)
		}
		if err := r.divisible(s); err != nil {
			return err
		}
		rep.schedule = stored.Schedule
		if r.followStored(cmd, run); r.sim.on && simulation.Simulated(run) {
			r.sim.original, r.sim.seed = run, s.Seed
		} else if r.sim.on {
			fmt.Fprintln(a.err, "whitewater: this replay can't be exact: the run wasn't simulated")
		}
		if entry, _ := store.EntryOf(run.Path()); entry.ExitCode == reports.ExitViolation {
			rep.replays = run.ID()
		}
		if was, is := readMachine(run).Build.Etcd, builds().Etcd; was != "" && was != is && s.Target.Binary == "" && s.Target.Etcd == "" {
			fmt.Fprintf(a.err, "whitewater: the run used etcd %s; this program has etcd %s built in\n", was, is)
		}
		return a.repeat(cmd.Context(), r, rep, s)
	}
	return cmd
}

// ownCluster is the error of a run on a cluster that was not launched by us: only there can it be done again.
func ownCluster(run *store.Run) error {
	m := readMachine(run)
	if m.Elsewhere == "" {
		return nil
	}
	return usagef("run %s used an existing cluster; to repeat it there, run\n   whitewater bench %s %s", run.ID(), quoted(run.File(harness.ScenarioFile)), m.Elsewhere)
}
