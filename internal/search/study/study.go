package study

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/explain"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

const (
	// huntAttempts is how many seeds a smaller scenario of a hunt gets to show a finding.
	huntAttempts = 2
	// minRuns is how many runs a study needs at least to come to a cause. With less time, its steps get no shares, and it does the first
	// ones properly instead.
	minRuns = 25
	// minRunsForCause is how many runs must fit into the rest of the time for the search for a cause to begin.
	minRunsForCause = 4
	// minRunsForRate is how many runs are reserved for the failure rate, however short the time is.
	minRunsForRate = 3
	// minRunsForList is how many it takes to find a list of requests.
	minRunsForList = 20
)

// Options say where a study takes place.
type Options struct {
	Root      string          // the directory of all runs
	Simulated bool            // only then can the cause be searched for
	Code      *coverage.Code  // of the server; nil = it has no coverage counters
	Profile   profile.Profile // of the store
	// BlackBox says that runs can't look inside the server, so no experiment can locate a cause in its code.
	BlackBox bool
	// FromRealTime says that the case has only failed in real time, so a simulated study must first find a seed with which it fails.
	FromRealTime bool
	// SideBySide has runs that don't depend on each other go on at the same time.
	SideBySide bool
	// Left returns the time in which runs must end; nil = there is no limit. Took is that of the case's run, if it is known.
	Left func() time.Duration
	Took time.Duration
	// First is the summary of the case's run; nil = it isn't at hand.
	First *reports.Summary
	// Unrelated reports whether a run's symptom is probably another bug, although no check has recognized it as one; nil = none is.
	Unrelated func(*symptom.Symptom, campaign.Result) bool
}

// study is the work on one case. It changes the case after each run, so that it can be stopped at any time.
type study struct {
	*Case
	Options
	lab      *lab.Lab
	reducer  *reduce.Reducer
	smallest campaign.Result // the case's run, if this study has carried it out
	// latest and fallback are the reproducer that is being measured, and the best earlier one.
	latest, fallback reproducer
	// maxReserve limits the time that is kept for measuring the failure rate; 0 = none is kept.
	maxReserve time.Duration
	// reduced says that a smaller run has failed, or that there was time to try the case without each of its faults.
	reduced bool

	// These are about the step that is under way.
	step  string
	until time.Duration // it starts no run once the lab has spent this much; 0 = no limit
	cut   bool          // that has ended it early
}

// reproducer is a scenario, as YAML, with its failure rate.
type reproducer struct {
	scenario string
	rate     experiment.Rate
}

// step is one part of a study.
type step struct {
	name  string
	share float64 // of the time that is spare when it begins
	due   func(*study) bool
	do    func(*study)
}

// The names of the steps that callers treat specially.
const estimateStep, loadStep, settingsStep, requestsStep, rateStep, causeStep = "estimate", "load", "settings", "requests", "rate", "cause"

// steps are the way from a violation to its cause.
var steps = []step{
	{estimateStep, .1, unshrunk, func(s *study) { s.reducer.Run(reduce.Estimate) }},
	{"faults", .6, unshrunk, (*study).removeFaults},
	{loadStep, .2, unshrunk, func(s *study) { s.reducer.Run(reduce.Load) }},
	{settingsStep, .25, unshrunk, (*study).makeOrdinary},
	{requestsStep, .25, func(s *study) bool { return !s.measured() && s.Test+s.NoTest == "" }, (*study).listRequests},
	{rateStep, .6, func(s *study) bool { return !s.measured() && s.Cause == nil }, (*study).amplify},
	{"conditions", .3, conditionsOpen, (*study).findConditions},
	{causeStep, 1, func(s *study) bool { return s.Simulated && s.Cause == nil }, (*study).findCause},
	{"conditions", 1, conditionsOpen, (*study).findConditions}, // the timing that was found can make a rare violation common
}

func unshrunk(s *study) bool { return !s.Shrunk }

// Unfinished reports whether a study could add to the case.
func (c *Case) Unfinished(simulated bool) bool {
	s := &study{Case: c, Options: Options{Simulated: simulated}}
	return c.Hurried || slices.ContainsFunc(steps, func(step step) bool { return step.due(s) })
}

// Follow carries out the study of a hunt's case, or continues it. One that had too little time begins again, from where it has got. It does
// nothing if the case's scenario can't be read.
func Follow(l *lab.Lab, c *Case, opts Options) { resume(l, c, opts, steps) }

// Reduce only removes the faults, operations, and settings that a case doesn't need.
func Reduce(l *lab.Lab, c *Case, opts Options) {
	last := slices.IndexFunc(steps, func(s step) bool { return s.name == settingsStep })
	resume(l, c, opts, steps[1:last+1])
}

func resume(l *lab.Lab, c *Case, opts Options, steps []step) {
	scenario, err := c.pinned(&opts.Profile)
	if err != nil {
		return
	}
	s := newStudy(l, c, opts, reduce.CaseOf(scenario))
	s.reducer.Attempts, s.reducer.Impatient = huntAttempts, true
	if c.Hurried {
		c.Hurried, c.Shrunk, c.Measured, c.Takes, c.Cause = false, false, false, nil, nil
	} else if c.measured() {
		s.reducer.Assume(c.Rate())
	}
	s.follow(steps)
}

// Lighten only makes the run of a case quicker, for an experiment that needs many seeds of it. It takes as long as a few such runs.
func Lighten(l *lab.Lab, c *Case, opts Options) {
	const quick, runs = 3 * time.Second, 4
	scenario, err := c.pinned(&opts.Profile)
	if err != nil || opts.Took <= quick || c.Measured {
		return
	}
	s, until := newStudy(l, c, opts, reduce.CaseOf(scenario)), l.Spent+runs*opts.Took
	s.reducer.Trim = true
	s.reducer.More = func() bool {
		slow := s.smallest.Summary == nil || s.smallest.Took > quick
		return slow && l.Spent < until && (opts.Left == nil || opts.Left() > 0)
	}
	s.reducer.Run(reduce.Faults, reduce.Load)
}

func newStudy(l *lab.Lab, c *Case, opts Options, first reduce.Case) *study {
	s := &study{Case: c, Options: opts, lab: l, reduced: c.Shrunk}
	s.reducer = &reduce.Reducer{
		Lab: l, Best: reduce.Failure{Case: first, Symptom: new(c.Symptom), Run: c.Run, Summary: opts.First},
		Root: opts.Root, Profile: opts.Profile, Confirm: opts.Simulated, Lengthen: !opts.Simulated,
		Match: s.symptomIn, Sampled: s.addVariants, More: s.inTime, MoreToMeasure: s.mayMeasure, Improved: s.adopt, Measured: s.offerReproducer,
	}
	if c.Reproducer != "" {
		s.fallback = reproducer{c.Reproducer, c.Rate()}
	}
	return s
}

// follow takes the steps that are due. Those up to the measurement of the failure rate leave enough time for that.
func (s *study) follow(steps []step) {
	s.lab.SideBySide = s.SideBySide
	hasShares := s.Left != nil && s.Simulated && s.Left() >= minRuns*s.Took
	measures := slices.ContainsFunc(steps, func(step step) bool { return step.name == rateStep && step.due(s) })
	if s.Left != nil && measures {
		s.maxReserve = max(s.Left()/2, minRunsForRate*s.Took)
	}
	for _, step := range steps {
		if !step.due(s) {
			continue
		}
		s.step, s.cut = step.name, false
		if hasShares {
			s.until = s.lab.Spent + max(1, time.Duration(step.share*float64(s.spare())))
		}
		step.do(s)
		if step.name == rateStep && !s.Shrunk { // the later steps are about a small case
			return
		}
	}
}

// inTime reports whether the step that is under way may start another run.
func (s *study) inTime() bool { return s.hasTimeFor(0) }

// hasTimeFor reports whether that step could still complete a run after some others. If it can't, the case is marked as hurried.
func (s *study) hasTimeFor(runs time.Duration) bool {
	shareSpent := s.until > 0 && s.lab.Spent+runs*s.lab.Last >= s.until
	if shareSpent || s.Left != nil && s.spare() < (runs+1)*s.runTime() {
		s.cut, s.Hurried = true, true
	}
	return !s.cut
}

// mayMeasure is inTime for the runs that measure the failure rate. They may use all the time that is left.
func (s *study) mayMeasure() bool {
	fits := s.Left == nil || s.Left() >= s.runTime()
	s.Hurried = s.Hurried || !fits
	return fits
}

// spare returns the time that is left beside the reserve for measuring the failure rate. The study must have a limit.
func (s *study) spare() time.Duration {
	return s.Left() - min(s.maxReserve, time.Duration(s.reducer.RunsToMeasure())*s.runTime())
}

// runTime estimates how long a run of the smallest case takes.
func (s *study) runTime() time.Duration { return cmp.Or(s.smallest.Took, s.Took, s.lab.Last) }

// symptomIn returns the case's violation in a run, or nil. Any other one would lead the study to another bug. Chance decides
// which request meets wrong data first, so the kinds of wrong data that the case has had are one violation.
func (s *study) symptomIn(r campaign.Result) *symptom.Symptom {
	if r.Summary == nil {
		return nil
	}
	seen := probe.Bug{Symptom: &s.Symptom}.In(r.Summary).Symptom
	if seen == nil && s.OfData() && s.Known == nil {
		i := slices.IndexFunc(r.Summary.Symptoms, func(other symptom.Symptom) bool {
			isVariant := other.Identity != s.Identity && slices.Contains(s.Variants, accepted.NameOf(&other))
			return other.OfData() && other.Known == nil && (isVariant || s.reducer.Best.Form().SymptomVaries)
		})
		if i >= 0 {
			seen = &r.Summary.Symptoms[i]
		}
	}
	if seen != nil {
		s.addVariant(seen, r)
	}
	return seen
}

// addVariants takes a run of the case's own scenario. One bug often has several symptoms, so the regression test gets all that aren't
// recognized as another bug. Only those that symptomIn returns add to its failure rate, or a second, more frequent bug could confirm a fix.
func (s *study) addVariants(r campaign.Result) {
	if r.Summary == nil {
		return
	}
	for _, seen := range r.Summary.Symptoms {
		if regression.Unnamed(&seen) && (s.Unrelated == nil || !s.Unrelated(&seen, r)) {
			s.addVariant(&seen, r)
		}
	}
}

func (s *study) addVariant(seen *symptom.Symptom, r campaign.Result) {
	s.Variants = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.Variants, regression.NamesOf(seen)))))
	s.Build = cmp.Or(r.Summary.Build, s.Build)
}

// adopt makes a run the smallest one. What was known about the bug as a whole stays.
func (s *study) adopt(seen *symptom.Symptom, r campaign.Result) {
	shrunk, elusive, was := s.Shrunk, s.Elusive, s.Symptom
	s.Adopt(*seen, r)
	if !s.ShownBy(&was) {
		s.OtherSymptoms = append(s.OtherSymptoms, was)
	}
	s.Shrunk, s.Elusive, s.smallest, s.reduced = shrunk, elusive, r, true
}

// offerReproducer takes the failure rate of a case of the reducer. An earlier, larger scenario stays the regression test for as long as
// it decides with clearly fewer seeds.
func (s *study) offerReproducer(scenario *scenarios.Scenario, rate experiment.Rate) {
	const affordableSeeds = 30
	text := s.encode(*scenario)
	if text != s.latest.scenario && s.latest.scenario != "" && !s.fallback.beats(s.latest) {
		s.fallback = s.latest
	}
	s.latest = reproducer{text, rate}
	chosen := s.latest
	if regression.SeedsNeeded(rate) > affordableSeeds && s.fallback.beats(chosen) {
		chosen = s.fallback
	}
	s.Reproducer, s.Shown, s.Seeds = chosen.scenario, chosen.rate.Shown, chosen.rate.Runs
}

// beats reports whether a reproducer would confirm a fix with fewer seeds than another one, or with more certainty after the same number.
func (r reproducer) beats(other reproducer) bool {
	seeds := regression.SeedsNeeded(other.rate)
	if own := regression.SeedsNeeded(r.rate); own != seeds {
		return own < seeds
	}
	return regression.ChanceOfMissing(r.rate, seeds) < regression.ChanceOfMissing(other.rate, seeds)
}

func (s *study) removeFaults() {
	s.reducer.Run(reduce.Truncate, reduce.Faults)
	s.reduced = s.reduced || !s.cut
}

// makeOrdinary is the last step of shrinking.
func (s *study) makeOrdinary() {
	s.reducer.Run(reduce.Settings)
	s.Shrunk = s.reduced
}

func (s *study) listRequests() {
	if s.reducer.Best.Form().SymptomVaries || s.hasTimeFor(minRunsForList) {
		s.reducer.Run(reduce.Requests)
	}
	list := s.reducer.List
	if list == nil || list.Scenario == nil {
		return
	}
	test, whyNot := list.Test(s.Title)
	if whyNot != nil {
		s.NoTest = whyNot.Error()
	}
	s.Test = string(test)
}

// amplify measures and raises the failure rate. If that stays too low to confirm a fix, a larger case may become the regression test.
func (s *study) amplify() {
	s.reducer.Run(reduce.Amplify)
	s.reducer.MeasureEarlier(func() bool { return regression.Decidable(s.Rate()) })
	s.Measured, s.Elusive, s.maxReserve = s.Seeds > 0, s.Seeds > 0 && s.Shown == 0, 0
}

// findCause explains the smallest run. If a pause or another disturbance makes that fail more often, it becomes the regression test, too.
func (s *study) findCause() {
	if !s.BlackBox && !s.hasTimeFor(minRunsForCause-1) {
		return
	}
	reliable, measured := s.reducer.Best, s.reducer.Rate()
	s.reducer.Unroll()
	smallest, err := s.Parse()
	if err != nil {
		return
	}
	q := explain.Question{Scenario: *s.pin(smallest, &s.Profile), Bug: new(s.Symptom), Code: s.Code, BlackBox: s.BlackBox, Left: s.Left}
	if reliable.Rounds > 1 {
		q.Reproducer = reliable.Build()
	}
	if s.Takes != nil {
		q.Triggers, q.WithoutCrashes = s.Takes.Triggers, s.Takes.WithoutCrashes
	}
	e := explain.Cause(s.lab, q)
	s.reducer.Best = reliable
	s.reducer.Assume(measured)
	if e.Symptom != nil {
		s.adoptExplained(e)
	}
	s.Cause, s.CauseKey, s.Hurried = &e.Cause, e.Key, s.Hurried || e.Hurried
}

func (s *study) adoptExplained(e explain.Explained) {
	was := *s.Case
	s.adopt(e.Symptom, e.Run)
	if e.Rate.Runs == 0 { // the scenario is the same
		s.Test, s.NoTest = was.Test, was.NoTest
		return
	}
	s.Elusive = false
	s.reducer.Best = reduce.Failure{Case: reduce.CaseOf(e.Run.Scenario), Symptom: e.Symptom, Run: s.Run, Summary: e.Run.Summary}
	s.reducer.Assume(e.Rate)
	s.offerReproducer(e.Run.Scenario, e.Rate)
	if s.Takes != nil && len(s.Faults) < len(was.Faults) { // with that timing, it needs less
		s.Takes.Sure = false
	}
}
