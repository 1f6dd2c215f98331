package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/tools/searchbench/upgrades"
)

// The groups of changes whose upgrades are tested.
const (
	openUpgrades       = "upgrades-open"
	setAsideUpgrades   = "upgrades-set-aside"
	compatibleUpgrades = "upgrades-compatible"
)

var upgradeGroups = map[string][]upgrades.Change{
	openUpgrades:       upgrades.Open,
	setAsideUpgrades:   upgrades.SetAside,
	compatibleUpgrades: upgrades.Compatible,
}

// upgradeChange returns the change with a name, and its group. The group is "" if there is no such change.
func upgradeChange(name string) (change upgrades.Change, group string) {
	for group, changes := range upgradeGroups {
		if i := slices.IndexFunc(changes, func(c upgrades.Change) bool { return c.Name == name }); i >= 0 {
			return changes[i], group
		}
	}
	return upgrades.Change{}, ""
}

func isUpgrade(name string) bool {
	_, group := upgradeChange(name)
	return group != ""
}

// prepareUpgrades creates a Git repository in the work directory for each change among the mistakes.
func (o options) prepareUpgrades(ctx context.Context) error {
	for _, name := range o.mistakes {
		change, group := upgradeChange(name)
		if group == "" {
			continue
		}
		if o.mode != overlayMode {
			return fmt.Errorf("upgrades only run with -mode %s", overlayMode)
		}
		if err := change.Prepare(ctx, o.repository, o.upgradeDir(name)); err != nil {
			return fmt.Errorf("prepare %s: %w", name, err)
		}
	}
	return nil
}

func (o options) upgradeDir(name string) string { return filepath.Join(o.work, "upgrades", name) }

// blameLimit is the CPU time after the search in which a hunt must finish its comparisons.
const blameLimit = 2 * time.Minute

// measureUpgrade runs the gate on a change until it has blamed the change for a finding, or has used its CPU time.
//
// The budget of a hunt is real time, which says little on a busy machine. So the hunt has none, and is interrupted at the limit. It is then
// resumed without time to search, so that it finishes its comparisons with the base, and comes to a verdict.
func (o options) measureUpgrade(ctx context.Context, dir, name string, seed int) (result, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil { // for the file of --json
		return result{}, err
	}
	until := func(limit time.Duration) func(huntState) bool {
		return func(s huntState) bool { return s.blamesChange() || s.Seconds >= limit.Seconds() }
	}
	state, err := o.hunt(ctx, dir, name, seed, until(o.searchLimit))
	if err == nil && state.Interrupted && !state.blamesChange() {
		state, err = o.hunt(ctx, dir, name, seed, until(o.searchLimit+blameLimit), "--budget", "1ms")
	}
	return judgeUpgrade(name, state, o.searchLimit), err
}

func (s huntState) blamesChange() bool { return slices.ContainsFunc(s.Findings, finding.isBlamed) }

func (f finding) isBlamed() bool { return f.Blame.Verdict == "new" || f.Blame.Verdict == "likelier" }

// judgeUpgrade returns the result of a concluded hunt. A bug counts as found if it showed within the limit, and was blamed on the change.
func judgeUpgrade(name string, state huntState, limit time.Duration) result {
	r := result{Mistake: name, Verdict: state.Verdict, Seconds: state.Seconds, Runs: state.Runs}
	if state.Verdict != "pass" {
		r.Title = state.Reason
	}
	for _, f := range state.Findings {
		if f.isBlamed() {
			r.Blamed = state.Seconds
			r.Found, r.Seconds, r.Runs, r.Title = f.FoundAfter <= limit.Seconds(), f.FoundAfter, f.FoundIn, f.Title
			break
		}
	}
	return r
}

// reportUpgrades returns a Markdown table with a row for each hunt, followed by the totals. Set-aside bugs only count toward the totals.
func reportUpgrades(results []result, limit time.Duration) string {
	var rows, totals strings.Builder
	hunts, successes := map[string]int{}, map[string]int{}
	for _, r := range results {
		_, group := upgradeChange(r.Mistake)
		succeeded := r.Found
		if group == compatibleUpgrades {
			succeeded = r.Verdict == "pass"
		}
		hunts[group]++
		if succeeded {
			successes[group]++
		}
		if group != setAsideUpgrades {
			fmt.Fprintf(&rows, "| `%s` | %s | %.1f | %s |\n", r.Mistake, r.Verdict, r.Seconds, r.Title)
		}
	}
	for _, group := range []string{openUpgrades, setAsideUpgrades, compatibleUpgrades} {
		success := "found their bug within"
		if group == compatibleUpgrades {
			success = "passed after"
		}
		if hunts[group] > 0 {
			fmt.Fprintf(&totals, "%s: %d of %d hunts %s %v of CPU time.\n", group, successes[group], hunts[group], success, limit)
		}
	}
	if rows.Len() == 0 {
		return totals.String()
	}
	return "| change | verdict | CPU seconds | finding |\n|---|---|--:|---|\n" + rows.String() + "\n" + totals.String()
}
