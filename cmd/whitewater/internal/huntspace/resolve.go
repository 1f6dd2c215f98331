package huntspace

import (
	"context"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/fit/storeclient"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// candidates are all that a hunt in a store could draw, if nothing were lacking.
type candidates struct {
	base      *scenarios.Scenario
	store     *target.Store // nil = a built-in one
	driver    cluster.Driver
	simulated bool
	options   Options

	faults    []nemesis.Fault
	workloads []workloads.Workload
}

func candidatesOf(ctx context.Context, r *runner.Runner, base *scenarios.Scenario, o Options) (*candidates, error) {
	store, err := r.Admit(base)
	if err != nil {
		return nil, err
	}
	return newCandidates(ctx, r, base, store, o)
}

// newCandidates asks the client of a base's store what it supports, and gives the base's members their own networks if they need them.
func newCandidates(ctx context.Context, r *runner.Runner, base *scenarios.Scenario, store *target.Store, o Options) (*candidates, error) {
	if r.Simulated || store != nil && store.Compose != nil || !o.Net && runner.NeedsNetworks(base, store) {
		fit.Separate(base, store)
	}
	c := &candidates{base: base, store: store, simulated: r.Simulated, options: o, faults: hunt.Faults(), workloads: hunt.Workloads()}
	if store != nil {
		if err := storeclient.Greet(ctx, base, store, r.Simulated); err != nil {
			return nil, failure.Environment(err)
		}
	}
	c.driver, _ = r.Driver(base, store) // the scenario is valid
	if c.driver.Profile != nil && c.driver.Profile("").Tools {
		for _, f := range hunt.FaultsWithOtherPrograms() {
			onlyInUpgradeScenarios := o.Upgrades && f.Needs(nemesis.Releases) && !c.buildsOtherPrograms()
			if !onlyInUpgradeScenarios { // those account for their faults themselves
				c.faults = append(c.faults, f)
			}
		}
	}
	for _, w := range workloads.All {
		if w.Traits.NativeAppend && store != nil && slices.Contains(store.Supports, history.Append.Function()) {
			c.workloads = append(c.workloads, w)
		}
	}
	return c, nil
}

// subjects returns what the user has named, or else the candidates.
func (c *candidates) subjects() (all []capability.Subject) {
	add := func(subject capability.Subject, named bool) {
		if !named {
			subject.Demand = capability.Optional
		}
		all = append(all, subject)
	}
	for _, f := range named(c.options.Faults, c.base.Faults.Random, c.faults, nemesis.All, faultName) {
		add(fit.OfFault(&f, fit.InNamespaces(c.base, c.store)), c.options.Faults && !c.isTooLarge(f.Name))
	}
	for _, w := range named(c.options.Workloads, c.base.Load.Workloads, c.workloads, workloads.All, workloadName) {
		_, subject := fit.ForHunt(c.store, w)
		add(subject, c.options.Workloads)
	}
	if ofCompose := fit.OfCompose(c.store); ofCompose != nil { // containers include their networks
		return append(all, ofCompose...)
	}
	if c.base.Target.Net {
		add(fit.OwnNetworks, c.options.Net)
	}
	return all
}

// named returns the usual items, or if the user has chosen some, those. It takes them from the catalog if they aren't among the usual ones.
func named[T any](chosen bool, names []string, usual, catalog []T, nameOf func(T) string) (items []T) {
	if !chosen {
		return usual
	}
	all := slices.Concat(usual, catalog)
	for _, name := range names {
		if at := slices.IndexFunc(all, func(item T) bool { return nameOf(item) == name }); at >= 0 {
			items = append(items, all[at])
		}
	}
	return items
}

func faultName(f nemesis.Fault) string         { return f.Name }
func workloadName(w workloads.Workload) string { return w.Name }

func (c *candidates) hasFixedSize() bool {
	return c.options.Nodes || c.store != nil && c.store.Nodes > 0
}

// isTooLarge reports whether a fault needs more members than the hunt's clusters have, so that it is never drawn.
func (c *candidates) isTooLarge(fault string) bool {
	f, err := nemesis.Find(fault)
	return err == nil && c.hasFixedSize() && f.Least > c.base.Target.Nodes
}

// buildsOtherPrograms reports whether any scenario of the hunt can get another release of the store, or its tool for snapshots.
func (c *candidates) buildsOtherPrograms() bool {
	return c.simulated && !fit.TracedOf(c.base, c.store).Server
}

// search declares what a hunt can't draw, although a single run could have it.
func (c *candidates) search(r capability.Requirement) *capability.Lack {
	var all []capability.Declaration
	if c.store != nil {
		all = append(all, capability.Without(capability.Lack{Reason: "hunts only inject packet faults into etcd"}, capability.Packets))
		lack := capability.Lack{Reason: "a hunt only has it in its own upgrade scenarios", Remedy: "ask for those with --base or --upgrade-from"}
		all = append(all, capability.Without(lack, capability.Releases))
	}
	if !c.buildsOtherPrograms() {
		lack := capability.Lack{Reason: "a hunt only builds the other programs for it if the server is simulated from its source"}
		all = append(all, capability.Without(lack, capability.Releases, capability.Snapshots))
	}
	return capability.All(all...)(r)
}

func (c *candidates) environment() fit.Environment {
	return fit.Environment{Scenario: c.base, Search: c.search, AnySize: !c.hasFixedSize()}
}

// gaps returns what the hunt lacks for some subjects.
func (c *candidates) gaps(ctx context.Context, r *runner.Runner, subjects ...capability.Subject) capability.Gaps {
	return r.Gaps(ctx, c.environment(), c.store, subjects)
}

// declaredGaps returns what all candidates lack on any machine, whichever of them the user has named.
func (c *candidates) declaredGaps(r *runner.Runner) capability.Gaps {
	all := *c
	all.options.Faults, all.options.Workloads = false, false
	return r.DeclaredGaps(c.environment(), c.store, all.subjects()).Where(func(gap capability.Gap) bool {
		isAskedFor := gap.OnRequest && c.options.Faults && slices.Contains(c.base.Faults.Random, gap.Subject)
		return !isAskedFor
	})
}

// Check returns why a hunt in the runner's kind of time can't have the faults, workloads, or networks that the user has named, or nil. It
// is quick, because it builds no server.
func Check(ctx context.Context, r *runner.Runner, base scenarios.Scenario, o Options) error {
	if !o.Faults && !o.Workloads && !o.Net {
		return nil
	}
	c, err := candidatesOf(ctx, r, &base, o)
	if err != nil {
		return err
	}
	subjects := slices.DeleteFunc(c.subjects(), func(subject capability.Subject) bool {
		return subject.Demand != capability.Required && !(subject.Role == capability.Fault && o.Faults)
	})
	if rejected := fit.Decide(subjects, c.gaps(ctx, r, subjects...)); len(rejected) > 0 {
		return runner.Refuse(rejected, "")
	}
	return nil
}

// NeedsRealTime reports whether the user has named a fault that can't be simulated.
func NeedsRealTime(base *scenarios.Scenario, o Options) bool {
	subjects := fit.Subjects(base, nil, func(string) capability.Demand { return capability.Required })
	return o.Faults && len(fit.OnlyInRealTime(subjects)) > 0
}
