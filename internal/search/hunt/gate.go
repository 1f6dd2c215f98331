package hunt

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/explain"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/internal/search/study"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// This file has the experiments of a hunt that judges a change, and the time that they get.

const (
	// studyOfGuilty limits the study of a finding that has already failed the hunt, so that the answer comes soon. If its runs are slow, it gets
	// the time for runsOfGuilty of them instead, half of which is enough to measure a failure rate.
	studyOfGuilty, runsOfGuilty = time.Minute, 50
	// A violation is elusive if at most one of this many seeds shows it again.
	firstSeeds = 6
	// runsToSteady is how many runs a study needs to make an elusive violation reliable.
	runsToSteady = 40
)

// nextToJudge returns a job of a comparison with the base, and what it is about; nil = there is none now.
//
// The budget is for the change, so all that is probably old waits for the overtime, or gets a small share if the hunt has none. Elusive
// violations get as much time as the search. Only what may soon fail the change goes before it.
func (h *Hunt) nextToJudge(searchOver bool) (*Finding, campaign.Job) {
	s := h.state
	waiting := slices.DeleteFunc(s.outcomes(), func(f *Finding) bool { return f.Blame.Finished && !f.Blame.Guilty() })
	slices.SortStableFunc(waiting, func(a, b *Finding) int {
		return cmp.Or(cmp.Compare(a.turn(), b.turn()), cmp.Compare(a.spent, b.spent))
	})
	for _, f := range waiting {
		due := true
		switch b := f.Blame; {
		case s.violated(): // the answer is known, and only the search for the hunk may go into overtime
			due = b.Guilty() && (!f.located || !h.inOvertime())
		case h.inOvertime() && h.failed(): // a changed response has failed the hunt already
			due = false
		case h.inOvertime() && b.Passes(): // what is old keeps nobody waiting, unless it looks much likelier
			due = b.MayLead()
		case searchOver, f.promising():
		case h.opts.Overtime > 0 && f.probablyOld():
			due = false
		case b.Tolerated():
			due = s.OnKnown <= knownShare*s.Searching
		case f.elusive:
			due = s.Shrinking <= s.Searching
		}
		if !due {
			continue
		}
		if job, ok := h.nextOf(f); ok {
			return f, job
		}
	}
	return nil, campaign.Job{}
}

// promising reports whether a comparison seems to be about to blame the change. A small lead in the rate of an old bug would take
// dozens of runs to prove.
func (f *Finding) promising() bool {
	b := f.Blame
	return b.Reproduced().Exceeds(b.OnBase, .1) && (!b.Tolerated() || b.MayLead())
}

// turn is lower for the comparisons that are likelier to change the result.
func (f *Finding) turn() int {
	return slices.Index([]bool{f.promising(), !f.Blame.Passes(), true}, true)
}

// judge is the experiment that finds out whether the change is to blame for an outcome, and if so, which part of it.
func (h *Hunt) judge(l *lab.Lab, f *Finding) {
	b := f.Blame
	if !b.Guilty() {
		h.compare(l, f)
	}
	if b.Guilty() {
		h.separateBuilds(l, f)
		h.opts.Gate.Locate(l, b, h.comparedScenario(f), h.question(f), h.inTime(.75))
		if f.located = true; f.Trouble == nil && f.Cause == nil {
			study.Follow(l, &f.Case, h.studyOptions(f, h.share(1, max(studyOfGuilty, runsOfGuilty*f.took))))
		}
	}
	b.Finished = true
}

// compare tries an outcome on both builds. A violation whose scenario rarely shows it is made reliable first.
func (h *Hunt) compare(l *lab.Lab, f *Finding) {
	b := f.Blame
	h.beginComparison(f)
	h.compareOn(l, f, f.Exact(), func() bool { return b.OnBase.Runs+b.Refused+b.Unjudged > 0 })
	switch {
	case f.Trouble != nil:
	case b.Refused > 0: // a smaller scenario may do without what the base lacks
		h.improve(l, f, study.Reduce)
	case !b.Tolerated():
		h.improve(l, f, study.Lighten)
	}
	h.compareUntil(l, f, f.seldomRecurs)
	f.elusive = f.seldomRecurs()
	if f.elusive && f.Trouble == nil {
		b.Known = h.baseShowsEarlierFinding(l, f)
		if !b.Known {
			h.raiseFailureRate(l, f)
		}
	}
	h.compareUntil(l, f, func() bool { return false })
}

// seldomRecurs reports whether an outcome that may be new is elusive in the scenario that is being compared.
func (f *Finding) seldomRecurs() bool {
	return !f.Blame.Tolerated() && f.Blame.WithIt.Runs >= firstSeeds && f.Blame.Reproduced().Shown <= 1
}

// compareUntil adds runs of an outcome's compared scenario to its blame. If the base shows the outcome under race pauses, only the rate
// is in question from then on, and the counts begin again without them.
func (h *Hunt) compareUntil(l *lab.Lab, f *Finding, enough func() bool) {
	s := h.comparedScenario(f)
	unfair := func() bool { return f.Blame.Tolerated() && hasRacePauses(s) }
	h.compareOn(l, f, s, func() bool { return unfair() || enough() })
	if unfair() {
		h.beginComparison(f)
		h.compareOn(l, f, h.comparedScenario(f), enough)
	}
}

func (h *Hunt) compareOn(l *lab.Lab, f *Finding, s *scenarios.Scenario, enough func() bool) {
	inTime := h.inTime(1)
	h.opts.Gate.Compare(l, f.Blame, s, h.question(f), func() bool { return inTime() && !enough() })
}

// comparedScenario returns the scenario that the counts of an outcome's blame are about.
//
// Under the pauses that search for data races, two builds with the same bug can fail at very different rates. Those pauses are therefore
// left out if only the rate is in question.
func (h *Hunt) comparedScenario(f *Finding) *scenarios.Scenario {
	s := *f.Spelled(h.storeProfile())
	if f.Provoked != "" {
		provoked, _ := parseStored(f.Provoked) // see State.checkScenarios
		s = *provoked
	}
	if f.Blame.Tolerated() {
		s.Timing.Races, s.Timing.Branch.Races, s.Timing.Holds = false, false, nil
	}
	return &s
}

func hasRacePauses(s *scenarios.Scenario) bool {
	return s.Timing.Races || s.Timing.Branch.Races || len(s.Timing.Holds) > 0
}

// improve runs a study of a violation. Counts are about one scenario, so they begin again with a better one.
func (h *Hunt) improve(l *lab.Lab, f *Finding, experiment func(*lab.Lab, *study.Case, study.Options)) {
	before := f.Scenario + f.Reproducer
	experiment(l, &f.Case, h.studyOptions(f, h.share(1.0/3, 0)))
	if f.Scenario+f.Reproducer != before {
		f.Provoked = ""
		h.beginComparison(f)
	}
}

// raiseFailureRate looks for the timing that an elusive violation needs. If that isn't enough, a whole study may find better faults.
func (h *Hunt) raiseFailureRate(l *lab.Lab, f *Finding) {
	provoked := explain.Provoke(l, explain.Question{Scenario: *f.Exact(), Bug: new(f.Symptom), Left: h.share(.5, 0)})
	if provoked != nil {
		// The base may have another target file, from which the same seed would draw other settings.
		f.Provoked = string(settings.Pin(provoked, f.Chosen, new(h.storeProfile())).Brief())
		h.beginComparison(f)
		h.compareUntil(l, f, f.seldomRecurs)
		if !f.seldomRecurs() {
			return
		}
	}
	if left := h.share(1.0/3, 0); left == nil || left() >= runsToSteady*max(f.took, l.Last) {
		h.improve(l, f, study.Follow)
	}
}

// beginComparison leaves an outcome with what is known about it apart from runs of its scenario.
func (h *Hunt) beginComparison(f *Finding) {
	facts := h.factsOf(f)
	facts.MissedChange = f.Blame.MissedChange
	if facts.Earlier = h.state.Change.Comparisons; facts.Kind == blame.Violation || facts.Kind == blame.NoStart {
		h.state.Change.Comparisons++
	}
	*f.Blame = *gate.NewBlame(facts)
}

func (h *Hunt) question(f *Finding) gate.Question {
	if f.Trouble != nil {
		return f.Trouble.In
	}
	return h.opts.Gate.About(f.Symptom)
}

// inOvertime reports whether the budget of the search is over.
func (h *Hunt) inOvertime() bool { return h.opts.Overtime > 0 && h.opts.Left() <= h.opts.Overtime }

// share returns a function that says how much is left of a share of the remaining budget, which is at most longest, unless that is 0. It
// returns nil if there is no limit.
func (h *Hunt) share(part float64, longest time.Duration) func() time.Duration {
	if h.opts.Left == nil {
		return nil
	}
	length := time.Duration(part * float64(h.opts.Left()))
	if longest > 0 {
		length = min(length, longest)
	}
	rest := h.opts.Left() - length
	return func() time.Duration { return max(0, h.opts.Left()-rest) }
}

// inTime returns a function that reports whether a share of the remaining budget isn't over yet.
func (h *Hunt) inTime(part float64) func() bool {
	left := h.share(part, 0)
	return func() bool { return left == nil || left() > 0 }
}
