package hunt

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// This file has what the other hunts in a store know about the base of a change.

// factsOf returns what is known about an outcome without a further run. Only hunts that ran the very build of the base
// count, because any other one may have had a bug that is fixed now.
func (h *Hunt) factsOf(f *Finding) blame.Facts {
	s := h.state
	facts := blame.Facts{Kind: f.kind(), Search: blame.Count{Shown: f.Runs, Runs: s.Runs}, Known: f.shownByBase()}
	if s.Change.NotAimed != "" { // the sum of such a build lacks whatever its programs load
		return facts
	}
	for _, other := range h.others {
		searched := other.Build == s.Change.BaseBuild
		compared := other.Change != nil && other.Change.BaseBuild == s.Change.BaseBuild
		shown := other.WithTrouble[f.Title]
		for _, old := range other.outcomes() {
			if !f.sameKind(old) {
				continue
			}
			if facts.Known = facts.Known || compared && old.shownByBase(); old.Trouble == nil {
				shown += old.Runs
			}
		}
		facts.Known = facts.Known || searched && shown > 0
		if searched && other.Space == s.Space && other.Change == nil { // other searches have other rates
			facts.Usual.Shown += shown
			facts.Usual.Runs += other.Runs
		}
	}
	return facts
}

func (f *Finding) shownByBase() bool {
	return f.Blame != nil && (f.Blame.Known || f.Blame.OnBase.Shown > 0)
}

func (f *Finding) sameKind(other *Finding) bool {
	return f.Identity == other.Identity && symptom.Same(&f.Symptom, &other.Symptom)
}

// baseShowsEarlierFinding looks for the newest hunt that has made the same violation reliable, in any build, and tries
// that scenario on the base. So a nightly hunt still helps after its branch has moved on.
func (h *Hunt) baseShowsEarlierFinding(l *lab.Lab, f *Finding) bool {
	for _, other := range slices.Backward(h.others) {
		for _, old := range other.Findings {
			if !other.sameStore(h.state) || !other.Simulated || old.Shown == 0 || !old.Shrunk || !f.sameKind(old) {
				continue
			}
			if _, unreadable := old.Parse(); unreadable == nil {
				rate := blame.Count{Shown: old.Shown, Runs: old.Seeds}
				return h.opts.Gate.BaseShows(l, *old.Spelled(h.storeProfile()), h.question(f), rate, h.inTime(1))
			}
		}
	}
	return false
}

// sameStore reports whether two hunts have tested the same store, in any builds. A target file may have the name of a driver.
func (s *State) sameStore(other *State) bool {
	return s.Store == other.Store && s.hasTargetFile() == other.hasTargetFile()
}

// hasTargetFile reports whether a target file describes the hunt's store. In Target, a build may follow the file's path.
func (s *State) hasTargetFile() bool {
	return slices.ContainsFunc(strings.Fields(s.Target), scenarios.IsTargetFile)
}
