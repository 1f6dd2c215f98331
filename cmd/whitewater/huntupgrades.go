package main

import (
	"slices"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/basebuild"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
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

// upgradePlan says whether a hunt has upgrade scenarios.
type upgradePlan struct {
	from      string // the build on which they begin; "" = there are none
	rollbacks bool
	whyNot    string             // the value for hunt.Options.NoUpgrades
	gaps      []history.Coverage // if the store promises upgrades that can't be tested
}

// planUpgrades decides from which build a hunt upgrades the members: the one that the user has named, or else the base of the change, if the
// store promises that. change may be nil.
func (call *huntCall) planUpgrades(base *scenarios.Scenario, named string, change *basebuild.Proposal) upgradePlan {
	promises := call.profileOf(base)("").Promises
	rollbacks := slices.Contains(promises, history.Rollbacks)
	if named != "" || change == nil {
		return upgradePlan{from: named, rollbacks: rollbacks && basebuild.AllowsRollback(base.Target, named)}
	}
	upgrade := *base
	upgrade.Target.UpgradeFrom = change.Pair.Pinned
	store, unable := call.Admit(&upgrade)
	plan := upgradePlan{rollbacks: rollbacks}
	switch {
	case !slices.Contains(promises, history.RollingUpgrades):
		plan.whyNot = "the target file lacks promises: [" + history.RollingUpgrades + "]"
	case call.search.options().Faults:
		plan.whyNot = "--nemesis has chosen other faults; add --upgrade-from to test them, too"
	case call.programs == hunt.OnlyPrograms:
		plan.whyNot = "--programs only leaves them out"
	case change.Pair.NoUpgrade != "":
		plan.whyNot = change.Pair.NoUpgrade
	case unable != nil:
		plan.gaps = []history.Coverage{{Name: "upgrades", Needed: 1, Gap: "the base can't be upgraded to the change: " + unable.Error()}}
	case store != nil && call.StartsTheSame(store.OwnBuild(), store.EachBuild()[0]):
		plan.whyNot = "the members of both builds start the same program"
	default:
		plan.from, plan.rollbacks = change.Pair.Pinned, rollbacks && change.Pair.AllowsRollback
	}
	return plan
}

// applyTo adds the plan to options that have their Space.
func (p upgradePlan) applyTo(opts *hunt.Options) {
	space := opts.Space
	space.UpgradeFrom, space.Rollbacks, opts.NoUpgrades = p.from, p.rollbacks, p.whyNot
	space.Gaps = append(space.Gaps, p.gaps...)
}
