package main

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign/hunt"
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

// searching has the flags that decide which scenarios a hunt tries.
type searching struct {
	cmd   *cobra.Command
	flags *overrides
}

func addSearching(cmd *cobra.Command) *searching {
	s := &searching{cmd: cmd, flags: newOverrides(names())}
	s.flags.add(cmd, huntFlags...)
	return s
}

// space returns what a hunt can draw for a store. It decides whether the hunt is simulated, and builds its programs.
func (s *searching) space(ctx context.Context, a *app, r *running, base *scenarios.Scenario) (*hunt.Space, error) {
	cmd := s.cmd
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
