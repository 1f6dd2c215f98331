package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/internal/units"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The scenarios that bench measures by if none is named: for a cluster of its own, and for an existing one, where only
// keys of the benchmarks' prefix may be written.
const (
	benchDefault  = "bench-register"
	benchExisting = "bench-reads"
)

// benchFlags are the settings that only benchmarks read, by the names of etcd's own benchmark.
var benchFlags = []override{
	{flag: "rw-ratio", path: "load.rw-ratio"},
	{flag: "txn-ops", path: "load.txn-ops"},
	{flag: "prefix", path: "load.keys.prefix"},
}

func benchCommand(a *app) *cobra.Command {
	flags := newOverrides(names())
	cmd := &cobra.Command{
		Use:   "bench [SCENARIO]",
		Short: "Measure throughput and latency without faults",
		Long: "Measure throughput and latency without faults. The default scenario is " + benchDefault + ", or " + benchExisting + " with\n" +
			"--endpoints; `whitewater list scenarios` shows the others.\n\n" +
			"The load is an open loop: operations have planned start times, and latency counts from those. With --rate 0 it is a\n" +
			"closed loop, and every report says so. --find-max searches for the highest rate at which all claims are met.\n\n" +
			"On an existing cluster, --prefix reads keys that are already there, and writes nothing. With --allow-writes, the\n" +
			"benchmark writes keys of its own, and removes them afterwards. It stops before a database reaches 80% of its quota,\n" +
			"and says how much the database grew and how to get that space back.",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeScenarios,
	}
	flags.add(cmd, targetFlags...)
	flags.add(cmd, loadFlags...)
	flags.add(cmd, benchFlags...)
	flags.add(cmd, judgeFlags...)
	r := addRunning(cmd)
	r.addHosts(cmd)
	r.addGenerators(cmd)
	rep := addRepeating(cmd)
	preset := wordFlag(cmd, "load", "", "use the load and limits of etcdctl check perf, in size s, m, l, or xl", "", "s", "m", "l", "xl")
	findMax := cmd.Flags().Bool("find-max", false, "find the highest rate at which all claims are met")
	elsewhere := addEndpoints(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		name := benchDefault
		if len(*elsewhere.list) > 0 {
			name = benchExisting
		}
		if preset.value != "" {
			name = "bench-puts"
		}
		if len(args) > 0 {
			name = args[0]
		}
		if preset.value != "" {
			flags.set = append([]func(*scenarios.Scenario) error{perf(preset.value)}, flags.set...)
		}
		flags.set = append(flags.set, func(s *scenarios.Scenario) error {
			s.Faults = scenarios.Faults{Interval: s.Faults.Interval}
			return nil
		})
		s, err := r.scenario(flags, name)
		if err != nil {
			return err
		}
		if err := elsewhere.use(cmd, r, s); err != nil {
			return err
		}
		if *findMax || !rep.once() {
			defer a.reportSpace(r)
		}
		if *findMax {
			if err := given(cmd, "cannot be used with --find-max", "repeat", "until-fail", "budget"); err != nil {
				return err
			}
			return a.findMax(cmd.Context(), r, s)
		}
		return a.repeat(cmd.Context(), r, rep, s)
	}
	return cmd
}

// reportSpace says what several runs together have done to the database of an existing cluster.
func (a *app) reportSpace(r *running) {
	if r.space == nil {
		return
	}
	for _, note := range r.space.Notes(r.etcdctl) {
		fmt.Fprintln(a.err, "whitewater: over all runs:", note)
	}
}

// perf sets the load and the claims of etcdctl check perf.
func perf(size string) func(*scenarios.Scenario) error {
	loads := map[string]struct {
		rate    units.Rate
		clients int
	}{"s": {150, 50}, "m": {1000, 200}, "l": {8000, 500}, "xl": {15000, 1000}}
	return func(s *scenarios.Scenario) error {
		l := loads[size]
		s.Load.Workloads, s.Load.Rate, s.Load.Clients = []string{"puts"}, l.rate, units.Count{N: l.clients}
		s.Load.Duration, s.Load.Keys.KeySize, s.Load.Keys.ValSize, s.Load.Keys.KeySpace = time.Minute, 256, 1024, 1<<20
		s.Claims = append(s.Claims,
			scenarios.Claim{Expr: fmt.Sprintf("write.rate >= %g/s", float64(l.rate)*.9)},
			scenarios.Claim{Expr: "write.max <= 500ms"},
			scenarios.Claim{Expr: "all.fail_rate <= 0%"},
		)
		return nil
	}
}
