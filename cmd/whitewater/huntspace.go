package main

import (
	"cmp"
	"context"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster/drivers"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign/hunt"
	"github.com/whitewater-kv/whitewater/internal/runner"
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
	{flag: "node-arg", path: "target.args", doc: "extra server flag, or a setting of a target file, NAME=VALUE; may be repeated"},
	{flag: "snapshot-count", path: "target.snapshot-count", doc: "number of log entries between snapshots; default: drawn for each run"},
	{flag: "heartbeat-interval", path: "target.heartbeat-interval", doc: "time between the leader's heartbeats; default: drawn for each run"},
	{flag: "election-timeout", path: "target.election-timeout", doc: "time without a heartbeat before an election; default: drawn for each run"},
	{flag: "nodes", path: "target.nodes", doc: "number of members; default: drawn for each run"},
	{flag: "workload", short: "w", path: "load.workload", doc: "workloads to draw from, separated by commas; default: all that the store can take"},
	{flag: "nemesis", path: "faults.random", doc: "faults to draw from, separated by commas, or none; default: all that are possible"},
	{flag: "checks", path: "checks", doc: "checks to run, separated by commas; default: all"},
	{flag: "seed", path: "seed", doc: "seed of the hunt; a stored hunt with this seed is continued"},
}

// searching has the flags that decide which scenarios a hunt tries.
type searching struct {
	cmd                  *cobra.Command
	flags                *overrides
	settings, fileSystem *word
	corpus               *string
}

func addSearching(cmd *cobra.Command) *searching {
	s := &searching{cmd: cmd, flags: newOverrides(names())}
	s.flags.add(cmd, huntFlags...)
	s.settings = wordFlag(cmd, "settings", "", "vary the server's settings and lower its limits, or keep its defaults apart from those that other flags give", "varied", "default")
	s.fileSystem = wordFlag(cmd, "file-system", "", "file system whose rules decide what a power failure leaves; all = those that the store is made for", "all", "ext4", "xfs", "posix")
	s.corpus = cmd.Flags().String("corpus", "", "directory with seed files of your own, in which hunts also keep the scenarios that reached rare code; default: corpus/NAME in the store")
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
	if r.sim.on || !cmd.Flags().Changed("net") && runner.CanSeparate(base, described, true) {
		harness.Separate(base, described)
	}
	if name := s.fileSystem.String(); name != "all" {
		base.Target.FileSystem = name
	}
	driver, _ := drivers.Find(base.Target.Name) // the scenario is valid
	if described != nil {
		driver = described.Driver(base.Load.Level)
	}
	space := &hunt.Space{Base: base, Profile: driver.Profile, Unknown: described != nil, DefaultSettings: s.settings.String() == "default"}
	space.Corpus = cmp.Or(*s.corpus, filepath.Join(*r.root, "corpus", notInPath.ReplaceAllString(driver.Name, "-")))
	if cmd.Flags().Changed("nodes") || described != nil && described.Nodes > 0 {
		space.Nodes = base.Target.Nodes
	}
	if space.Workloads, err = sendable(ctx, base, described, r.sim.on); err != nil {
		return nil, err
	}
	why := faultObstacles(ctx, base, described, r.sim.on)
	space.Faults = slices.DeleteFunc(hunt.Faults(), func(f nemesis.Fault) bool { return why(&f) != nil })
	if r.sim.on && driver.Profile != nil && driver.Profile("").Tools {
		space.Faults = append(space.Faults, hunt.FaultsWithOtherPrograms()...)
	}
	if described != nil && !r.silent() {
		tellOmissions(a.err, base.Target.Name, omissions(described, why))
	}
	// The check starts the members of a target file again and again, which takes too long in real time.
	space.PowerCuts = driver.PowerCuts != nil && (described == nil || r.sim.on && described.API == "") && space.UsesDisks()
	space.Cancels = base.Target.Name == etcd.Driver.Name
	if space.Edges = space.Cancels; cmd.Flags().Changed("workload") {
		err = narrowWorkloads(space, base.Load.Workloads)
	}
	if err == nil && cmd.Flags().Changed("nemesis") && cmd.Flags().Lookup("nemesis").Value.(*overrideValue).list != "all" { // "all" also names impossible ones
		space.Faults, err = narrow("--nemesis", space.Faults, base.Faults.Random, func(f nemesis.Fault) string { return f.Name })
	}
	switch {
	case err != nil:
	case base.Target.FileSystem != "" && !space.UsesDisks():
		err = usagef("--file-system would have no effect: this hunt has no faults of disks, and no check of power cuts")
	case space.DefaultSettings && driver.Profile == nil:
		err = usagef("--settings would have no effect: %s has no settings", driver.Name)
	}
	return space, err
}

// notInPath matches what the name of a store may have, but the name of its directory shouldn't.
var notInPath = regexp.MustCompile(`^\.|[^\pL\pN._-]+`)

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

// narrowWorkloads keeps only the workloads that the user has named. edges only runs in seeds, unless it is the only one.
func narrowWorkloads(space *hunt.Space, chosen []string) (err error) {
	if space.Edges {
		edges := workloads.Edges
		edges.Params.Mix = maps.Clone(edges.Params.Mix)
		delete(edges.Params.Mix, "fatal") // those crashes are known, and would hide other bugs
		space.Workloads = append(space.Workloads, edges)
	}
	space.Workloads, err = narrow("--workload", space.Workloads, chosen, func(w workloads.Workload) string { return w.Name })
	isEdges := func(w workloads.Workload) bool { return w.Name == workloads.Edges.Name }
	if space.Edges = slices.ContainsFunc(space.Workloads, isEdges); len(space.Workloads) > 1 {
		space.Workloads = slices.DeleteFunc(space.Workloads, isEdges)
	}
	return err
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
