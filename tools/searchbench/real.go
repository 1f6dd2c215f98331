package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/tools/searchbench/realbugs"
	"github.com/whitewater-kv/whitewater/tools/searchbench/upgrades"
)

// realGroups are the groups of real bugs that -mistakes accepts.
var realGroups = map[string][]realbugs.Bug{
	"real-open":      realbugs.Open,
	"real-set-aside": realbugs.SetAside,
	"real-controls":  realbugs.Controls(),
}

// realBug returns the real bug or the control with a name, or false if that is a mistake of the test store.
func realBug(name string) (realbugs.Bug, bool) {
	for _, bug := range slices.Concat(realbugs.Open, realbugs.SetAside, realbugs.Controls()) {
		if bug.Name() == name {
			return bug, true
		}
	}
	return realbugs.Bug{}, false
}

// prepareRealBugs creates a store in the work directory for each real bug among the mistakes, and for its control. It returns the target
// files by name.
func (o options) prepareRealBugs(ctx context.Context) (map[string]string, error) {
	targets := map[string]string{}
	for _, name := range o.mistakes {
		bug, isReal := realBug(name)
		if !isReal {
			continue
		}
		if o.mode != overlayMode {
			return nil, fmt.Errorf("real bugs only run with -mode %s", overlayMode)
		}
		for _, b := range []realbugs.Bug{bug, bug.Control()} {
			if targets[b.Name()] != "" {
				continue
			}
			target, err := b.Prepare(ctx, o.repository, o.storeDir(b))
			if err != nil {
				return nil, fmt.Errorf("prepare %s: %w", b.Name(), err)
			}
			targets[b.Name()] = target
		}
	}
	return targets, nil
}

func (o options) storeDir(bug realbugs.Bug) string {
	return filepath.Join(o.work, "stores", bug.Name())
}

// listTargets prints the target file of each real bug, and the repository of each upgrade. With -confirm, it first checks the edits, and a
// real bug's scenario.
func (o options) listTargets(ctx context.Context) error {
	var failures []error
	for _, name := range o.mistakes {
		if _, isReal := realBug(name); !isReal && !isUpgrade(name) {
			return fmt.Errorf("-prepare and -confirm only take real bugs and upgrades, and %q is neither", name)
		}
		if o.confirm {
			if err := o.confirmEdits(ctx, name); err != nil {
				failures = append(failures, fmt.Errorf("confirm %s: %w", name, err))
				continue
			}
		}
		fmt.Println(cmp.Or(o.realTargets[name], o.upgradeDir(name)))
	}
	return errors.Join(failures...)
}

// confirmEdits checks the prepared store of a real bug or an upgrade.
func (o options) confirmEdits(ctx context.Context, name string) error {
	bug, isReal := realBug(name)
	if !isReal {
		return upgrades.Confirm(ctx, o.upgradeDir(name))
	}
	if err := bug.Confirm(ctx, o.storeDir(bug), o.storeDir(bug.Control())); err != nil {
		return err
	}
	return o.confirmScenario(ctx, bug)
}

// confirmScenario checks that a bug's scenario fails with the bug, and passes without it. A bug without a scenario needs no check.
func (o options) confirmScenario(ctx context.Context, bug realbugs.Bug) error {
	scenario := bug.Scenario(o.repository)
	if scenario == "" {
		return nil
	}
	tries, failed, err := o.runUntilFailure(ctx, scenario, o.realTargets[bug.Name()], reproductionSeeds)
	if err != nil || !failed {
		return cmp.Or(err, fmt.Errorf("%s shows nothing with %d seeds", scenario, tries))
	}
	_, failed, err = o.runUntilFailure(ctx, scenario, o.realTargets[bug.Control().Name()], max(tries, controlSeeds))
	if failed {
		return fmt.Errorf("%s also fails without the bug", scenario)
	}
	return err
}
