package main

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/hunt"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/internal/coverage"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// huntFlags choose the store, and narrow down what a hunt draws.
var huntFlags = []override{
	{flag: "target", path: "target.name"},
	{flag: "binary", path: "target.binary"},
	{flag: "etcd", path: "target.etcd"},
	{flag: "net", path: "target.net"},
	{flag: "level", path: "load.level"},
	{flag: "node-arg", path: "target.args", doc: "extra server flag, NAME=VALUE; may be repeated"},
	{flag: "nodes", path: "target.nodes", doc: "number of members; default: drawn for each run"},
	{flag: "workload", short: "w", path: "load.workload", doc: "workloads to draw from, separated by commas; default: all that the store can take"},
	{flag: "nemesis", path: "faults.random", doc: "faults to draw from, separated by commas, or none; default: all that are possible"},
	{flag: "checks", path: "checks", doc: "checks to run, separated by commas; default: all"},
	{flag: "seed", path: "seed", doc: "seed of the hunt; a stored hunt with this seed is continued"},
}

func huntCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "hunt",
		Short: "Search for unknown bugs with randomly generated scenarios",
		Long: "Generate short scenarios from a seed and run them: simulated on every CPU where that is possible, and in real time\n" +
			"otherwise. Violations with one cause become one finding, which is shrunk and saved as a scenario file. Only the runs of\n" +
			"findings are kept, and findings.html in the store lists those of all hunts.\n\n" +
			"After Ctrl-C, the same command continues the hunt. docs/HUNT.md has the details.",
		Example: "  whitewater hunt --etcd 3.5.12 --budget 8h\n  whitewater hunt --target target.yaml\n  whitewater hunt --hosts hosts.yaml",
		Args:    cobra.NoArgs,
	}
	flags := newOverrides(names())
	flags.add(cmd, huntFlags...)
	r := addRunning(cmd)
	r.addSimulate(cmd)
	cmd.Flags().Lookup(simulateFlag).Usage = "run in simulated time; default: where that is possible"
	withhold(cmd, "a hunt has no claims and measures nothing", "no-claims", "bench", "metrics-file")
	withhold(cmd, "runs that are unknown don't fail a hunt", "allow")
	spread := addSpreading(cmd)
	budget := durationFlag(cmd, "budget", 30*time.Minute, "start no new run after this time; 0 = no limit")
	runs := cmd.Flags().Int("runs", 0, "try at most this many scenarios, and stop when their findings are shrunk; 0 = no limit")
	untilFail := cmd.Flags().Bool("until-fail", false, "try no more scenarios after the first finding, and stop when that is shrunk")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *runs < 0 {
			return usagef("--runs %d: must not be negative", *runs)
		}
		if spread.on() && cmd.Flags().Changed(simulateFlag) && !r.sim.on {
			return usagef("--simulate=false can't be combined with%s: other machines only carry out simulations", spread.options())
		}
		r.sim.on = r.sim.on || spread.on()
		base, err := r.huntScenario(flags, cmd.Flags().Changed(simulateFlag))
		if err != nil {
			return err
		}
		machines, err := spread.spec(cmd, base.Target.Name)
		if err != nil {
			return err
		}
		return a.campaign(cmd.Context(), r, func(ctx context.Context, c campaign.Campaign, _ *interrupts) error {
			space, err := a.spaceOf(ctx, cmd, r, base)
			if err != nil {
				return cmp.Or(exit(c.Signal()), err)
			}
			if spread.on() {
				end, err := a.startWorkers(ctx, r, machines)
				if err != nil {
					return cmp.Or(exit(c.Signal()), environment(err))
				}
				defer func() {
					if err := end(); err != nil {
						fmt.Fprintf(a.err, "whitewater: stop the workers: %v\n", err)
					}
				}()
			}
			code, err := r.codeOf(ctx, base)
			if err != nil {
				return cmp.Or(exit(c.Signal()), err)
			}
			display := a.huntDisplay(r)
			h, err := hunt.Open(hunt.Options{
				Space: space, Store: huntStore(*r.root), Target: huntTarget(base), Simulated: r.sim.on, Code: code, Seed: base.Seed, Runs: *runs,
				UntilFail: *untilFail, Again: callWith(withoutFlag(a.args, "--seed")), Now: time.Now(), Spent: r.sim.simulator.Spent, Show: display.show,
			})
			if err != nil {
				return err
			}
			display.begin(huntTarget(base), h.Progress())
			c.Budget = *budget
			o, err := r.quietly(c).Conduct(ctx, h)
			display.end()
			if err != nil {
				return err
			}
			defer a.browse(r.out, huntStore(*r.root).Page())
			return a.endWith(r, o, h)
		})
	}
	return cmd
}

// huntScenario returns what all scenarios of a hunt share. If the flags ask for something that only a simulation can do, such as partitions
// of a store without links, and the user hasn't chosen, then the hunt must be simulated.
func (r *running) huntScenario(flags *overrides, chosen bool) (*scenarios.Scenario, error) {
	base, err := r.scenario(flags, "")
	if err == nil || chosen {
		return base, err
	}
	r.sim.on = true
	if simulated, why := r.scenario(flags, ""); why == nil {
		return simulated, nil
	}
	return nil, err
}

// quietly returns a campaign whose runs show no progress of their own, with one simulation on each processor.
func (r *running) quietly(c campaign.Campaign) campaign.Campaign {
	*r.quiet = true
	if workers := r.sim.simulator.Workers; workers != nil {
		c.Parallel = workers.Count() + runtime.GOMAXPROCS(0) // runs are judged here, while workers carry out the next ones
	} else if r.sim.on {
		c.Parallel = runtime.GOMAXPROCS(0)
	}
	return c
}

func huntStore(root string) hunt.Store {
	return hunt.Store{Root: root, Program: invocation(), Option: storeOption(root)}
}

// huntTarget names the store of a scenario, and its build.
func huntTarget(s *scenarios.Scenario) string {
	switch build := cmp.Or(s.Target.Etcd, s.Target.Binary); {
	case build != "":
		return s.Target.Name + " " + build
	case s.Target.Name == etcd.Driver.Name:
		return s.Target.Name + " " + builds().Etcd
	}
	return s.Target.Name
}

// spaceOf returns what a hunt can draw for a store. It decides whether the hunt is simulated, and builds its programs.
func (a *app) spaceOf(ctx context.Context, cmd *cobra.Command, r *running, base *scenarios.Scenario) (*hunt.Space, error) {
	described, err := storeOf(base)
	if err != nil {
		return nil, err
	}
	if err := a.prepareHunt(ctx, r, base, described, cmd.Flags().Changed(simulateFlag)); err != nil {
		return nil, err
	}
	if r.sim.on {
		harness.Separate(base, described)
	}
	space := &hunt.Space{Base: base, Etcd: base.Target.Name == etcd.Driver.Name, Unknown: described != nil}
	if described != nil {
		space.Election = described.Election
	}
	if cmd.Flags().Changed("nodes") || described != nil && described.Nodes > 0 {
		space.Nodes = base.Target.Nodes
	}
	if space.Workloads, err = sendable(ctx, base, described, r.sim.on); err != nil {
		return nil, err
	}
	why := faultObstacles(ctx, base, described, r.sim.on)
	space.Faults = slices.DeleteFunc(hunt.Faults(), func(f nemesis.Fault) bool { return why(&f) != nil })
	if space.Etcd && r.sim.on {
		space.Faults = append(space.Faults, hunt.FaultsWithOtherPrograms()...)
	}
	if described != nil && !r.silent() {
		tellOmissions(a.err, base.Target.Name, omissions(described, why))
	}
	restartable := described != nil && r.sim.on && described.API == "" // in real time, starting the members again and again takes too long
	space.PowerCuts = (space.Etcd || restartable) && slices.ContainsFunc(space.Faults, func(f nemesis.Fault) bool { return f.Needs(nemesis.Disks) })
	if cmd.Flags().Changed("workload") {
		space.Workloads, err = narrow("--workload", space.Workloads, base.Load.Workloads, func(w workloads.Workload) string { return w.Name })
	}
	if err == nil && cmd.Flags().Changed("nemesis") && cmd.Flags().Lookup("nemesis").Value.(*overrideValue).list != "all" { // "all" also names impossible ones
		space.Faults, err = narrow("--nemesis", space.Faults, base.Faults.Random, func(f nemesis.Fault) string { return f.Name })
	}
	return space, err
}

// prepareHunt builds the server. Unless the user has chosen, the hunt is simulated if that is possible.
func (a *app) prepareHunt(ctx context.Context, r *running, base *scenarios.Scenario, described *target.Store, chosen bool) error {
	build := func() error { return r.sim.simulator.Build(ctx, r.calm(base, described)) }
	switch {
	case r.sim.on, !chosen && described != nil && base.Target.Binary != "": // only a simulation can build a chosen version
		r.sim.on = true
		return simulationError(ctx, build())
	case !chosen && *r.metricsAddr == "":
		why := build()
		if r.sim.on = why == nil; r.sim.on || ctx.Err() != nil {
			return why
		}
		if !r.silent() {
			fmt.Fprintf(a.err, "whitewater: hunting in real time: %s\n", strings.TrimPrefix(shown(why), "whitewater: "))
		}
	}
	if err := runnable(); err != nil {
		return err
	}
	return a.provide(ctx, base, r.silent())
}

// calm returns a simulation that has the programs of a hunt.
func (r *running) calm(base *scenarios.Scenario, described *target.Store) simulation.Config {
	calm := *base
	calm.Faults.Random = nil
	return simulation.Config{Scenario: &calm, Target: described, Store: *r.root}
}

// codeOf returns the code of a scenario's server, or nil if it has no coverage counters.
func (r *running) codeOf(ctx context.Context, base *scenarios.Scenario) (*coverage.Code, error) {
	described, err := storeOf(base)
	if err != nil || !r.sim.on {
		return nil, err
	}
	code, err := r.sim.simulator.Code(ctx, r.calm(base, described))
	return code, simulationError(ctx, err)
}

// sendable returns the workloads for a hunt, with the operations that the store's client can send.
func sendable(ctx context.Context, base *scenarios.Scenario, described *target.Store, simulated bool) ([]workloads.Workload, error) {
	all := hunt.Workloads()
	if described == nil {
		return all, nil
	}
	if err := harness.Greet(ctx, base, described, simulated); err != nil {
		return nil, environment(err)
	}
	return harness.Sendable(described, all), nil
}

// narrow returns the items that a flag names.
func narrow[T any](flag string, all []T, chosen []string, name func(T) string) (left []T, err error) {
	var allowed []string
	for _, item := range all {
		if allowed = append(allowed, name(item)); slices.Contains(chosen, name(item)) {
			left = append(left, item)
		}
	}
	for _, word := range chosen {
		if !slices.Contains(allowed, word) {
			return nil, usagef("%s %s: not possible in this hunt; allowed: %s", flag, word, strings.Join(allowed, ", "))
		}
	}
	return left, nil
}
