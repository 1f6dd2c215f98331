// Package huntspace finds out what a hunt can draw for a store.
package huntspace

import (
	"cmp"
	"context"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Options are what the user has chosen.
type Options struct {
	Corpus          string // "" = one for the store, beside the runs
	DefaultSettings bool
	Programs        string // as in hunt.Space
	NamesPrograms   bool   // the user has chosen that
	Upgrades        bool   // the hunt has upgrade scenarios
	// These say that the hunt keeps to the base scenario's networks, number of members, workloads, and random faults.
	Net, Nodes, Workloads, Faults bool
}

// Of returns the space of the scenarios that share a base, and its gaps. The runner's workers must have been started.
func Of(ctx context.Context, r *runner.Runner, base *scenarios.Scenario, o Options) (*hunt.Space, capability.Gaps, error) {
	c, err := candidatesOf(ctx, r, base, o)
	if err != nil {
		return nil, nil, err
	}
	if err := c.spareData(ctx, r); err != nil {
		return nil, nil, err
	}
	subjects := c.subjects()
	r.AskServer(ctx, base, c.store, subjects)
	space, err := c.space(r)
	if err != nil {
		return nil, nil, err
	}
	gaps := c.gaps(ctx, r, subjects...)
	if len(gaps.About(capability.Option, fit.OwnNetworks.Name)) > 0 && !o.Net { // the faults that needed them have gaps of their own
		base.Target.Net = false
		gaps = gaps.Where(func(gap capability.Gap) bool { return gap.Role != capability.Option })
	}
	disks := fit.PowerCutsCheck
	if base.Target.FileSystem == "" {
		disks.Demand = capability.Optional
	}
	if lacking := c.gaps(ctx, r, disks).From(capability.Place, capability.Machine); len(lacking) > 0 {
		if space.PowerCuts || lacking[0].Demand == capability.Required {
			gaps = append(gaps, lacking...)
		}
		space.NoDisks, space.PowerCuts = true, false
	}
	gaps = append(gaps, c.withoutRawCalls(space)...)
	if rejected := fit.Decide(subjects, gaps); len(rejected) > 0 {
		return nil, nil, runner.Refuse(rejected, "")
	}
	space.Faults = without(space.Faults, capability.Fault, gaps, faultName)
	space.Gaps, space.Requested = entriesOf(gaps, base.Target.Name), requested(base, o)
	return space, gaps, nil
}

// requested returns the value for hunt.Space.Requested.
func requested(base *scenarios.Scenario, o Options) []string {
	all := slices.Clone(base.Checks)
	if o.Faults {
		all = append(all, base.Faults.Random...)
	}
	if o.Workloads {
		for _, name := range base.Load.Workloads {
			all = append(all, "workload "+name, capability.LoadEntry)
		}
	}
	return all
}

// space returns the space that the hunt would have on machines that allow everything.
func (c *candidates) space(r *runner.Runner) (space *hunt.Space, err error) {
	base, o := c.base, c.options
	gaps := c.declaredGaps(r)
	space = &hunt.Space{
		Base: base, Faults: without(c.faults, capability.Fault, gaps, faultName), Unknown: c.store != nil,
		BlackBox: fit.TracedOf(base, c.store).Server, Profile: c.driver.Profile, Programs: o.Programs, DefaultSettings: o.DefaultSettings,
		Corpus: cmp.Or(o.Corpus, filepath.Join(r.Root, "corpus", notInPath.ReplaceAllString(c.driver.Name, "-"))),
	}
	for _, w := range without(c.workloads, capability.Workload, gaps, workloadName) {
		w, _ = fit.ForHunt(c.store, w)
		space.Workloads = append(space.Workloads, w)
	}
	if c.hasFixedSize() {
		space.Nodes = base.Target.Nodes
	}
	// The check starts the members of a target file again and again, which takes too long in real time.
	space.PowerCuts = c.driver.PowerCuts != nil && (c.store == nil || c.simulated && c.store.API == "") && space.UsesDisks()
	kind := traits.Of(base.Target.Name)
	space.Cancels = kind.Has(traits.FullClient)
	if space.Edges = space.Cancels; o.Workloads {
		err = narrowWorkloads(space, base.Load.Workloads)
	}
	if err == nil && o.Faults {
		chosen := slices.DeleteFunc(slices.Clone(base.Faults.Random), func(fault string) bool { // it is reported as untested
			return c.isTooLarge(fault) && !slices.ContainsFunc(space.Faults, func(f nemesis.Fault) bool { return f.Name == fault })
		})
		space.Faults, err = narrow("--nemesis", space.Faults, chosen, faultName)
	}
	switch {
	case err != nil:
	case base.Target.FileSystem != "" && !space.UsesDisks():
		err = failure.Usagef("--file-system would have no effect: this hunt has no disk faults, and no power-cuts check")
	case space.DefaultSettings && kind.Has(traits.InProcess):
		err = failure.Usagef("--settings would have no effect: %s has no settings", c.driver.Name)
	}
	return space, err
}

// without returns the items that have no gap. A fault that only needs more members stays, because stored hunts are resumed by the names of
// their faults.
func without[T any](items []T, role capability.Role, gaps capability.Gaps, nameOf func(T) string) []T {
	gaps = gaps.Where(func(gap capability.Gap) bool { return !gap.Stays })
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return len(gaps.About(role, nameOf(item))) > 0 })
}

// entriesOf returns a hunt's gaps for its coverage record. The workloads that a store lacks share one entry, because each has its own reason.
func entriesOf(gaps capability.Gaps, file string) []history.Coverage {
	gaps = slices.Clone(gaps)
	for i, gap := range gaps {
		if gap.Role == capability.Workload {
			gaps[i].Lack = capability.Lack{Reason: "the store's client can't send them", Remedy: "target validate " + escape.Shell(file) + " says why"}
		}
	}
	return gaps.Entries()
}

// notInPath matches what the name of a store may have, but the name of its directory shouldn't.
var notInPath = regexp.MustCompile(`^\.|[^\pL\pN._-]+`)

// narrowWorkloads keeps only the workloads that the user has named. edges only runs in seeds, unless it is the only one.
func narrowWorkloads(space *hunt.Space, chosen []string) (err error) {
	if space.Edges {
		edges := workloads.Edges
		edges.Params.Mix = maps.Clone(edges.Params.Mix)
		for _, operation := range edges.Traits.UnsafeOperations {
			delete(edges.Params.Mix, operation)
		}
		space.Workloads = append(space.Workloads, edges)
	}
	space.Workloads, err = narrow("--workload", space.Workloads, chosen, workloadName)
	isEdges := func(w workloads.Workload) bool { return w.Traits.DrawsCalls }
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
			return nil, failure.Usagef("%s %s: not possible in this hunt; allowed: %s", flag, word, strings.Join(allowed, ", "))
		}
	}
	return left, nil
}
