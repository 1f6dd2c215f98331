package main

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/basebuild"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// takeOlderBuild removes what --upgrade-from has given the scenario that all runs of a hunt share, and returns the build's name. Only some
// of the runs begin on it.
func takeOlderBuild(base *scenarios.Scenario) string {
	name := base.Target.UpgradeFrom
	if name != "" {
		base.Target.UpgradeFrom, base.Faults.At = "", nil
	}
	return name
}

// planUpgrades says from which build a hunt upgrades the members: the one that the user has named, or else the base of the change, if the
// store promises that. change may be nil. opts must have its Space and its Profile.
func (call *huntCall) planUpgrades(opts *hunt.Options, named string, change *basebuild.Proposal) {
	space, promises := opts.Space, opts.Profile("").Promises
	space.UpgradeFrom, space.Rollbacks = named, slices.Contains(promises, history.Rollbacks)
	if named != "" || change == nil {
		space.Rollbacks = space.Rollbacks && basebuild.AllowsRollback(space.Base.Target, named)
		return
	}
	upgrade := *space.Base
	upgrade.Target.UpgradeFrom = change.Pair.Pinned
	store, unable := call.Admit(&upgrade)
	switch {
	case !slices.Contains(promises, history.RollingUpgrades):
		opts.NoUpgrades = "the target file lacks promises: [" + history.RollingUpgrades + "]"
	case call.search.options().Faults:
		opts.NoUpgrades = "--nemesis has chosen other faults; add --upgrade-from to test them, too"
	case call.programs == hunt.OnlyPrograms:
		opts.NoUpgrades = "--programs only leaves them out"
	case change.Pair.NoUpgrade != "":
		opts.NoUpgrades = change.Pair.NoUpgrade
	case unable != nil:
		space.Gaps = append(space.Gaps, history.Coverage{Name: "upgrades", Needed: 1, Gap: "the base can't be upgraded to the change: " + unable.Error()})
	case store != nil && call.StartsTheSame(store.OwnBuild(), store.EachBuild()[0]):
		opts.NoUpgrades = "the members of both builds start the same program"
	default:
		space.UpgradeFrom, space.Rollbacks = change.Pair.Pinned, space.Rollbacks && change.Pair.AllowsRollback
	}
}

// withoutUpgrades removes the faults that change builds from the gaps of a hunt that has upgrade scenarios, which account for themselves.
func withoutUpgrades(gaps []history.Coverage) (left []history.Coverage) {
	changesBuilds := func(fault string) bool { return nemesis.Schedule{{Fault: fault}}.Needs(nemesis.Releases) }
	for _, gap := range gaps {
		if faults := slices.DeleteFunc(strings.Split(gap.Fault, ", "), changesBuilds); len(faults) > 0 {
			gap.Fault = strings.Join(faults, ", ")
			left = append(left, gap)
		}
	}
	return left
}
