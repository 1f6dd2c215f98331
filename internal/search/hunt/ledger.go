package hunt

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
)

// What has become of a finding.
const (
	statusNew      = "new"
	statusThere    = "still there"
	statusUnsure   = "not seen again"
	statusGone     = "gone"
	statusAccepted = "accepted"
)

var statusOrder = []string{statusNew, statusThere, statusUnsure, statusGone, statusAccepted}

// entry is a finding across hunts. Its Finding is that of the last hunt that showed it.
type entry struct {
	Finding
	hunt        *State
	hunts       int // that showed it
	shown, runs int // of these hunts
	trials      []Trial
	status, why string
}

// ledger returns the findings of all hunts, those that need attention first.
func (s Store) ledger() (entries []*entry, hunts []*State, err error) {
	if hunts, err = s.hunts(); err != nil {
		return nil, nil, err
	}
	for _, h := range hunts {
		trials, err := s.trials(h)
		if err != nil {
			return nil, nil, err
		}
		for _, f := range h.Findings {
			i := slices.IndexFunc(entries, func(e *entry) bool {
				return e.hunt != h && e.hunt.sameStore(h) && symptom.Same(&e.Symptom, &f.Symptom)
			})
			if i < 0 {
				i, entries = len(entries), append(entries, &entry{})
			}
			e := entries[i]
			e.Finding, e.hunt, e.hunts, e.shown, e.runs = *f, h, e.hunts+1, e.shown+f.Runs, e.runs+h.Runs
			e.trials = append(e.trials, trialsOf(f, trials)...)
			e.nameByReleases(h.Version, trialsOf(f, trials))
		}
	}
	for _, e := range entries {
		if e.judge(hunts[slices.Index(hunts, e.hunt)+1:]); e.Accepted != nil && e.dismissed() {
			e.status, e.why = statusAccepted, ""
		}
	}
	slices.SortStableFunc(entries, func(a, b *entry) int {
		return cmp.Or(slices.Index(statusOrder, a.status)-slices.Index(statusOrder, b.status), bySeriousness(&a.Finding, &b.Finding))
	})
	return entries, hunts, nil
}

// judge sets the status by the newest that is known: a replay, or the hunts after the last one that showed the finding.
func (e *entry) judge(later []*State) {
	slices.SortStableFunc(e.trials, func(a, b Trial) int { return a.At.Compare(b.At) })
	if n := len(e.trials); n > 0 && e.trials[n-1].At.After(e.hunt.Began) {
		t := e.trials[n-1]
		e.status, e.why = t.status(), t.String()
		return
	}
	missed, last := 0, e.hunt
	for _, h := range later {
		if !h.sameStore(e.hunt) || h.Space != e.hunt.Space || h.Simulated != e.hunt.Simulated { // it may not have tried what the finding needs
			continue
		}
		if h.Setup != e.hunt.Setup && e.olderBuild() != "" { // it hasn't upgraded from that build
			continue
		}
		if !last.hasOtherBuild(e.hunt) && h.hasOtherBuild(e.hunt) { // misses of the build with the bug say nothing about a fix
			missed = 0
		}
		missed, last = missed+h.Runs, h
	}
	unseen := fmt.Sprintf("none of %d runs in later hunts reproduced it, the last on %s; ", missed, last.tested())
	switch chance := (probe.Rate{Shown: e.shown, Runs: e.runs}).ChanceOfMissing(missed); {
	case missed > 0 && !last.hasOtherBuild(e.hunt):
		e.status, e.why = statusUnsure, unseen+"that build isn't known to differ, so only a replay can show a fix"
	case missed > 0 && chance <= regression.FixedBelow:
		e.status, e.why = statusGone, unseen+doubt(chance)
	case missed > 0:
		e.status, e.why = statusUnsure, unseen+doubt(chance)
	case e.hunts > 1, e.shownByBase():
		e.status = statusThere
	default:
		e.status = statusNew
	}
}

// hasOtherBuild reports whether two hunts are known to have tested different builds of their store.
func (s *State) hasOtherBuild(other *State) bool {
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	return differ(s.Build, other.Build) || differ(s.Version, other.Version)
}

func doubt(chance float64) string {
	return fmt.Sprintf("if the bug still existed, the chance of missing it would be %.2g %%", max(100*chance, .01))
}

// nameByReleases names the known bug that replays on other releases point to: the only suspect that all releases with the finding have,
// and that those without it have fixed.
func (f *Finding) nameByReleases(found string, trials []Trial) {
	with, without := []string{found}, []string(nil)
	for _, t := range trials {
		switch t.status() {
		case statusThere:
			with = append(with, t.Version)
		case statusGone:
			without = append(without, t.Version)
		}
	}
	var fitting []*known.Bug
	for _, id := range f.Suspects {
		bug, ok := known.Find(id)
		if ok && !slices.ContainsFunc(without, bug.Affects) && !slices.ContainsFunc(with, func(v string) bool { return !bug.Affects(v) }) {
			fitting = append(fitting, bug)
		}
	}
	if f.Known != nil || len(fitting) != 1 {
		return
	}
	switch bug := fitting[0]; {
	case slices.Contains(without, bug.FixedFor(found)):
		f.Known, f.Evidence = new(bug.For(found)), "the same scenario passes on that release"
	case slices.Contains(without, bug.Specimen.Good):
		f.Known, f.Evidence = new(bug.For(found)), "the same scenario passes on "+bug.Specimen.Good
	}
}
