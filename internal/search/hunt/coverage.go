package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// countCoverage adds the coverage record of a run to the hunt's, which counts the runs that needed each kind of evidence and those that got it.
func (s *State) countCoverage(run []history.Coverage) {
	sameKind := func(a history.Coverage) func(history.Coverage) bool {
		return func(b history.Coverage) bool { return a.Check == b.Check && a.Fault == b.Fault && a.Name == b.Name }
	}
	for i, c := range run {
		if slices.ContainsFunc(run[:i], sameKind(c)) || c.Name == capability.PossibleEntry {
			continue
		}
		at := slices.IndexFunc(s.RunCoverage, sameKind(c))
		if at < 0 {
			at = len(s.RunCoverage)
			s.RunCoverage = append(s.RunCoverage, history.Coverage{Check: c.Check, Fault: c.Fault, Name: c.Name})
		}
		total := &s.RunCoverage[at]
		total.Needed++
		short := slices.IndexFunc(run, func(other history.Coverage) bool { return sameKind(c)(other) && other.Short() })
		if short < 0 {
			total.Got++
			continue
		}
		if blocking := slices.IndexFunc(run, func(other history.Coverage) bool { return sameKind(c)(other) && other.Blocks() }); blocking >= 0 {
			short = blocking
		}
		total.Gap = cmp.Or(total.Gap, verdict.ClipLine(run[short].Gap, 300))
		total.Optional = total.Optional || run[short].Optional
	}
}

// systematic is how many runs must all have lacked some evidence for that to be no accident of their random scenarios.
const systematic = 3

// coverage returns the hunt's coverage record. Evidence counts as covered if any run got it.
func (h *Hunt) coverage() []history.Coverage {
	s, all := h.state, h.ownCoverage()
	for _, c := range s.RunCoverage {
		// Some entries only exist in runs that lack the evidence, so most runs must have them.
		onlyAsGap := c.Fault == "" && (c.Optional || c.Check == "" || c.Name == history.CoversStatus)
		if c.Got == 0 && onlyAsGap && 2*c.Needed <= s.Runs {
			continue
		}
		// Random faults often find nothing to hit, and checks without a verdict count against "decided-runs".
		c.Optional = c.Optional || c.Needed < systematic || c.Name == "effects" || c.Name == "records"
		c.Needed = 1
		all = append(all, c)
	}
	for _, nodes := range slices.Sorted(maps.Keys(s.Started)) {
		if !s.Started[nodes] {
			all = append(all, history.Coverage{Name: "cluster-size", Needed: 1, Optional: true,
				Gap: fmt.Sprintf("no cluster of %s has started", verdict.Count(nodes, "member"))})
		}
	}
	all = slices.Concat(all, h.upgradeCoverage(), h.skippedSeeds(), h.opts.Space.Gaps)
	all = append(all, h.unmetRequests(all)...)
	for i := range all {
		if !all[i].Short() {
			all[i].Optional, all[i].Gap = false, ""
		}
	}
	return all
}

// unmetRequests returns a blocking entry for the faults, workloads, and checks that the user has named, and that no run has tested. record
// has the reasons, as optional gaps.
func (h *Hunt) unmetRequests(record []history.Coverage) []history.Coverage {
	space := h.opts.Space
	if len(space.Requested) == 0 || space.Programs == OnlyPrograms {
		return nil
	}
	untested := h.search.Unreached()
	for _, c := range record {
		if c.Got == 0 && c.Short() && slices.Contains([]string{capability.PossibleEntry, "effects", "records"}, c.Name) {
			untested = union(untested, strings.Split(c.Subject(), ", "))
		}
	}
	unmet := slices.DeleteFunc(untested, func(name string) bool { return !slices.Contains(space.Requested, name) })
	if len(unmet) == 0 {
		return nil
	}
	return []history.Coverage{{Name: "requests", Needed: 1, Gap: "no run has tested " + strings.Join(unmet, ", ")}}
}

// skippedSeeds returns an entry for each of the user's seed files that hasn't run as it is written.
func (h *Hunt) skippedSeeds() (gaps []history.Coverage) {
	if h.opts.Space.Corpus == "" {
		return nil
	}
	for _, gap := range h.search.SkippedSeeds() {
		gaps = append(gaps, history.Coverage{Name: "seed-files", Needed: 1, Optional: true, Gap: gap})
	}
	return gaps
}

// ownCoverage returns what the hunt needs as a whole. A few runs without a verdict don't keep it from passing.
func (h *Hunt) ownCoverage() []history.Coverage {
	s, decided, untraceable := h.state, h.state.Runs, false
	for _, u := range s.Undecided {
		untraceable = untraceable || u.Untraceable
		if !u.Idle {
			decided -= u.Runs
		}
	}
	var all []history.Coverage
	lacks := func(missing bool, name, gap string) {
		if missing {
			all = append(all, history.Coverage{Name: name, Needed: 1, Gap: gap})
		}
	}
	open := len(s.unaccounted())
	lacks(open > 0, "blame", "the change may have caused "+verdict.Count(open, "finding"))
	all = append(all,
		history.Coverage{Name: "passed-runs", Needed: 1, Got: s.Passed, Gap: "no run has passed"},
		history.Coverage{Name: "decided-runs", Needed: (s.Runs+len(s.Overruns))/2 + 1, Got: decided, Gap: "at least half of the runs have no verdict"})
	lacks(untraceable, "traceable-runs", "in some runs, the store did something that can't be traced; hunt with --simulate=false")
	if stalls := s.Undecided["availability/"+excuse.ClientOrProxy]; s.Change == nil { // a gate compares such runs with the base
		lacks(stalls.Runs >= systematic, "explained-stalls", fmt.Sprintf(
			"a healthy majority stopped serving in %d runs, because of the store or its client; to find out which, begin with run %s", stalls.Runs, stalls.Run))
	}
	lacks(s.OnlySingleMembers(), "clusters", "no multi-member cluster has started")
	if c := s.Change; c != nil {
		lacks(c.Untested(), "changed-lines", fmt.Sprintf("none of the changed lines are known to have run (0 of %d)", c.Lines+c.Unseen))
	}
	lacks(s.Change != nil && h.noFaultStruck() || len(h.opts.Space.Base.Faults.Random) > 0 && h.ranWithoutFaults(), "faults", "no fault has taken effect")
	lacks(h.opts.SameAnswers && s.Programs.WithBase == 0, "compared-answers", "no responses were compared with those of the base")
	lacks(h.opts.SameAnswers && s.Programs.Open > 0, "confirmed-answers", "a response seems to differ, and no time was left to confirm that")
	if h.ranWithoutFaults() && !s.violated() {
		all = append(all, history.Coverage{Name: "faults", Needed: 1, Optional: true, Gap: "the hunt ended before any fault took effect; raise --budget or --runs"})
	}
	return append(all, s.overrunCoverage()...)
}

// isAboutRuns reports whether a gap is due to runs without a verdict.
func isAboutRuns(gap history.Coverage) bool {
	return gap.Name == "passed-runs" || gap.Name == "decided-runs" || gap.Name == "traceable-runs" || gap.Name == "explained-stalls"
}

// blockingGaps returns the entries that keep the hunt from passing, even without a violation.
func (h *Hunt) blockingGaps() []history.Coverage {
	return slices.DeleteFunc(h.coverage(), func(c history.Coverage) bool { return !c.Blocks() })
}

// gapsOf returns the gaps of a record as optional ones, except those that are about the hunt's own verdict.
func gapsOf(record []history.Coverage) (gaps []history.Coverage) {
	for _, c := range record {
		if c.Short() && (c.Optional || c.Check != "") {
			c.Optional = true
			gaps = append(gaps, c)
		}
	}
	return gaps
}
