package main

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/existing"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The scenarios that bench measures by if none is named: for a cluster of its own, and for an existing one, where only
// keys of the benchmarks' prefix may be written.
const (
	benchDefault  = "bench-register"
	benchExisting = "bench-reads"
)

const benchHelp = "Measure throughput and latency. The default scenario is " + benchDefault + ", or " + benchExisting + " with --endpoints;\n" +
	"`whitewater list scenarios` shows the others. A built-in scenario runs without its faults, and a scenario file with them.\n\n" +
	"The load is an open loop: operations have planned start times, and latency is measured from those times, which avoids\n" +
	"coordinated omission. With --rate 0 it is a closed loop, and every report says so. --find-max searches for the highest\n" +
	"rate at which all claims are met.\n\n" +
	"Each workload can have its own rate and clients, as in --rate reads=0,watch-latency=50/s --clients reads=64. A claim selects\n" +
	"one as in read.p99{workload=reads}, and --find-max raises those without a fixed rate.\n\n" +
	"COMMAND is a subcommand of etcd's benchmark tool, with the same defaults: put, range KEY [END], txn-put, txn-mixed, stm,\n" +
	"lease-keepalive, watch, watch-latency, or watch-get. A built-in scenario with --total also runs as a closed loop without\n" +
	"a warm-up, unless you give --rate or --warmup. YCSB's workloads are the scenarios ycsb-a to ycsb-f.\n\n" +
	"On an existing cluster, --prefix reads keys that are already there, and writes nothing. With --allow-writes, the\n" +
	"benchmark writes its own keys, and removes them afterwards. It stops before a database reaches 80% of its quota, and\n" +
	"says how much the database grew and how to reclaim that space. For a store other than etcd, add --target FILE.\n\n" +
	"--simulate counts the work per operation instead, such as instructions, allocations, and fsyncs, with six seeds. Those\n" +
	"counts are the same on any machine, however busy it is.\n\n" +
	"--base also measures an older build, until it is clear whether the new build is worse, or --budget runs out (default: 5m\n" +
	"with --simulate, and 15m without). Claims then apply to the difference between the builds, as in compare."

func benchCommand(a *app) *cobra.Command {
	flags := newOverrides(names())
	cmd := &cobra.Command{
		Use:   "bench [SCENARIO | YCSB-FILE | COMMAND]",
		Short: "Measure throughput and latency",
		Long:  benchHelp,
		Example: "  whitewater bench bench-reads --rate 2000/s --claim 'read.p99 < 25ms'\n" +
			"  whitewater bench --workload reads,watch-latency --rate reads=0,watch-latency=50/s\n" +
			"  whitewater bench bench-puts --simulate --base main",
		Args:              cobra.MaximumNArgs(3),
		ValidArgsFunction: completeScenarios,
	}
	flags.addAll(cmd, runner.ClusterFlags, runner.LoadFlags, runner.BenchFlags, runner.CheckFlags)
	addBenchmarkFlags(cmd)
	cmd.SetFlagErrorFunc(explainBenchFlag)
	r := addRunning(cmd)
	r.addMachines(cmd)
	r.addSimulate(cmd)
	r.addParallel(cmd)
	cmd.Flags().Lookup(simulateFlag).Usage = "count the work per operation in a simulation, instead of measuring time; builds the server with Go"
	rep, against := addRepeating(cmd), addBase(cmd)
	preset := wordFlag(cmd, "load", "", "use the load and limits of etcdctl check perf, in size s, m, l, or xl", "", "s", "m", "l", "xl")
	findMax := cmd.Flags().Bool("find-max", false, "find the highest rate at which all claims are met")
	elsewhere := addEndpoints(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := cmp.Or(against.check(), r.prepareCounting(cmd, rep, *against.base != "")); err != nil {
			return err
		}
		benchmark, err := parseBenchmark(cmd, args)
		if err != nil {
			return err
		}
		name, err := chooseBenchmark(flags, args, benchmark, preset.value, len(elsewhere.Endpoints) > 0)
		if err != nil {
			return err
		}
		if preset.value != "" && *r.noClaims { // those of the preset are the scenario's
			flags.set = slices.Insert(flags.set, 1, func(s *scenarios.Scenario) error { s.Claims = nil; return nil })
		}
		flags.adapt = func(s *scenarios.Scenario) {
			if runner.BuiltIn(name) || !runner.HasFaults(s) {
				r.skipFaults(s)
			}
			if benchmark != nil {
				benchmark.derive(cmd, &s.Load)
			}
			if r.Simulated {
				flags.forCounting(s, runner.BuiltIn(name))
			} else if s.Load.Total > 0 && runner.BuiltIn(name) && preset.value == "" && !*findMax && (benchmark == nil || benchmark.load.Rate == 0) {
				flags.unpace(&s.Load)
			}
			against.adapt(r, s)
		}
		if *against.base != "" {
			flags.differences = &against.claims
		}
		if len(elsewhere.Endpoints) > 0 {
			r.Connects, r.Amend = true, existing.WithoutLaunch
		}
		s, err := r.scenario(flags, name)
		if err != nil {
			return err
		}
		if runner.HasFaults(s) {
			if err := given(cmd, "cannot be used with "+name+", which has faults", simulateFlag, "endpoints"); err != nil {
				return err
			}
		}
		if err := r.useExisting(cmd, elsewhere, s, !runner.BuiltIn(name)); err != nil {
			return err
		}
		if benchmark != nil {
			if err := benchmark.check(&s.Load); err != nil {
				return err
			}
			store, _ := r.Store(s.Target.Name) // r.scenario has read it
			r.remarks = benchmark.notes(cmd, s, store, len(elsewhere.Endpoints))
		}
		if *against.base != "" {
			return a.compareBuilds(cmd.Context(), r, against, rep, s)
		}
		if *findMax || !rep.once() {
			defer a.reportSpace(r)
		}
		if *findMax {
			if err := checkFindMax(cmd); err != nil {
				return err
			}
			return a.findMax(cmd.Context(), r, s)
		}
		return a.repeat(cmd.Context(), r, rep, s)
	}
	return cmd
}

// skipFaults leaves only the load of a scenario.
func (r *running) skipFaults(s *scenarios.Scenario) {
	if runner.HasFaults(s) {
		r.note(fmt.Sprintf("the faults of %s were skipped, because bench only takes the load of a built-in scenario; run injects them", s.Name))
	}
	s.Faults = scenarios.Faults{Interval: s.Faults.Interval}
}

func checkFindMax(cmd *cobra.Command) error {
	return cmp.Or(
		given(cmd, "cannot be used with --find-max", "repeat", "until-fail", "budget"),
		refuse(cmd, "cannot be used with --find-max; "+eachHasItsOwn, ofOneRun...),
		refuse(cmd, "cannot be used with --find-max, which needs to know at which rates the claims are missed", "allow"))
}

// chooseBenchmark returns the name of the scenario, and puts the settings of a command of etcd's benchmark, or of a size of --load, before those
// of the flags.
func chooseBenchmark(flags *overrides, args []string, benchmark *benchmarkCommand, size string, existing bool) (string, error) {
	name := benchDefault
	switch {
	case len(args) > 0:
		name = args[0]
	case size != "":
		name = "bench-puts"
	case existing:
		name = benchExisting
	}
	switch {
	case size != "" && (benchmark != nil || runner.BuiltIn(name) && name != "bench-puts"):
		return "", usagef("--load cannot be used with %s: it defines its own load", name)
	case size != "":
		flags.set = slices.Insert(flags.set, 0, perf(size))
	case benchmark != nil:
		name = benchmark.scenario
		flags.set = slices.Insert(flags.set, 0, func(s *scenarios.Scenario) error {
			benchmark.defaults(flags.cmd, &s.Load)
			return nil
		})
	}
	return name, nil
}

// unpace makes a load with a total what it is in etcd's benchmark, unless flags say otherwise: a closed loop without a warm-up.
func (o *overrides) unpace(l *scenarios.Load) {
	if !o.has("load.rate") && len(l.Stages) == 0 {
		l.Rate = 0
	}
	if l.TotalRate() == 0 && len(l.Stages) == 0 && !o.has("load.arrival") {
		l.Arrival = scenarios.Default().Load.Arrival
	}
	if !o.has("load.warmup") {
		l.Warmup = 0
	}
}

// reportSpace says what several runs together have done to the database of an existing cluster.
func (a *app) reportSpace(r *running) {
	if r.space == nil {
		return
	}
	for _, note := range r.space.Notes(r.existing.Etcdctl) {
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
			scenarios.Claim{Expr: "write.stddev <= 100ms"},
			scenarios.Claim{Expr: "all.fail_rate <= 0%"},
		)
		return nil
	}
}
