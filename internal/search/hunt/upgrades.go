package hunt

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// This file has what a hunt says about upgrades.

// meetings returns how two builds have met in runs that passed, and how they could have, but haven't.
func (h *Hunt) meetings() (had, lacking []string) {
	space := h.opts.Space
	for _, meeting := range summary.Meetings {
		switch counts := h.state.Upgrades; {
		case counts != nil && counts.Meetings[meeting] > 0:
			had = append(had, string(meeting))
		case meeting == summary.NewFilesOpened && !space.Rollbacks, meeting.NeedsPeers() && space.Nodes == 1:
		default:
			lacking = append(lacking, string(meeting))
		}
	}
	return had, lacking
}

// upgradeCoverage keeps a hunt from passing if it should test upgrades, and none has worked.
func (h *Hunt) upgradeCoverage() []history.Coverage {
	if h.opts.Space.UpgradeFrom == "" || h.state.violated() {
		return nil
	}
	had, lacking := h.meetings()
	entry := history.Coverage{Name: "upgrades", Needed: 1, Gap: "no run has passed with an upgrade"}
	if slices.Contains(had, string(summary.OldFilesOpened)) {
		entry.Needed, entry.Got, entry.Optional = len(had)+len(lacking), len(had), true
		entry.Gap = "no upgrade was seen to have " + strings.Join(lacking, "; ")
	}
	return []history.Coverage{entry}
}

// upgradeNotes returns the row that says how far upgrades were tested, or why they weren't.
func (h *Hunt) upgradeNotes() [][]string {
	if why := h.opts.NoUpgrades; why != "" {
		return [][]string{{"upgrades", "not tested, because " + why}}
	}
	had, _ := h.meetings()
	if len(had) == 0 {
		return nil
	}
	text := verdict.Count(h.state.Upgrades.Runs, "run") + "; those that passed had " + strings.Join(had, "; ")
	if !h.opts.Space.Rollbacks {
		text += "; rollbacks weren't tested"
	}
	return [][]string{{"upgrades", text}}
}

// separateBuilds finds out whether an outcome of an upgrade needs both builds.
func (h *Hunt) separateBuilds(l *lab.Lab, f *Finding) {
	if s := h.comparedScenario(f); s.Target.UpgradeFrom != "" && f.Blame.Builds == "" {
		f.Blame.Builds = h.opts.Gate.NeededBuilds(l, f.Blame, s, h.question(f), h.inTime(.5))
	}
}

// olderBuild returns the build on which the members of a finding's scenario start, or "" if that is the target's own.
func (f *Finding) olderBuild() string {
	if s, err := f.Parse(); err == nil {
		return s.Target.UpgradeFrom
	}
	return ""
}

// buildFacts says whether a finding needs both builds, or only the older one.
func (f *Finding) buildFacts() [][]string {
	if s, err := f.Parse(); err == nil && s.Target.UpgradeFrom != "" && !harness.ExactSchedule(s).Needs(nemesis.Releases) {
		return [][]string{{"needs", "only the older build: the target's own never runs in this scenario"}}
	}
	if f.Blame == nil || f.Blame.Builds != gate.BothBuilds {
		return nil
	}
	return [][]string{{"needs", "both builds: the same scenario passes with only the change"}}
}
