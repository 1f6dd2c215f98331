package study

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/explain"
	"github.com/whitewater-kv/whitewater/harness/campaign/internal/lab"
	"github.com/whitewater-kv/whitewater/harness/campaign/probe"
	"github.com/whitewater-kv/whitewater/harness/campaign/shrink"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

const (
	// huntAttempts is how many seeds a smaller scenario of a hunt gets to show a finding.
	huntAttempts = 2
	// mostShrinkRuns ends one step of the shrinking in a hunt.
	mostShrinkRuns = 40
	// mostMisses ends all of them. After so many runs in a row without the finding, further ones would only find it by luck.
	mostMisses = 20
	// otherSeeds is how many further seeds of a shrunk scenario are tried. Their rate says what a run without the finding is worth later.
	otherSeeds = 6
	// fewestRuns is how many runs a study needs at least to come to a cause. With less time, it does its first steps properly instead.
	fewestRuns = 25
	// fewestForList is how many it takes to find a list of requests.
	fewestForList = 20
)

// Options say where a study takes place.
type Options struct {
	Root      string          // the directory of all runs
	Simulated bool            // only then can the cause be searched for
	Code      *coverage.Code  // of the server; nil = it has no coverage counters
	Profile   profile.Profile // of the store
	// SideBySide has runs that don't depend on each other go on at the same time.
	SideBySide bool
	// Left returns the time in which runs can still be started; nil = there is no limit. Took is that of the case's run, if it is known.
	Left func() time.Duration
	Took time.Duration
	// First is the summary of the case's run; nil = it isn't at hand.
	First *reports.Summary
}

// study is the work on one case. It changes the case after each run, so that it can be stopped at any time.
type study struct {
	*Case
	Options
	search   shrink.Search
	scenario *scenarios.Scenario // of the case's run
	misses   int                 // runs in a row without the violation, while it is shrunk
	smallest campaign.Result     // the case's run, if this study has carried it out
	list     shrink.List

	// These are about the step that is under way.
	step  string
	began int           // the lab's runs before it
	until time.Duration // it starts no run once the lab has spent this much; 0 = no limit
	cut   bool          // that has ended it early
}

// step is one part of a study.
type step struct {
	name  string
	share float64 // of the time that is left when it begins
	due   func(*study) bool
	do    func(*study, *lab.Lab)
}

// steps are the way from a violation to its cause.
var steps = []step{
	{"faults", .2, unshrunk, func(s *study, _ *lab.Lab) { s.search.Faults() }},
	{"script", .1, unshrunk, func(s *study, _ *lab.Lab) { s.search.Script() }},
	{"load", .2, func(s *study) bool { return !s.Shrunk && !s.stormy() }, func(s *study, _ *lab.Lab) { s.search.Load() }},
	{"settings", .25, unshrunk, (*study).makeOrdinary},
	{"requests", .25, func(s *study) bool { return s.Seeds == 0 && s.Test+s.NoTest == "" && !s.stormy() }, (*study).listRequests},
	{"seeds", 1, func(s *study) bool { return s.Seeds < otherSeeds && s.Cause == nil }, (*study).tryOtherSeeds},
	{"conditions", .25, conditionsOpen, (*study).findConditions},
	{"cause", 1, func(s *study) bool { return s.Simulated && s.Cause == nil }, (*study).findCause},
	{"conditions", 1, conditionsOpen, (*study).findConditions}, // the timing that was found can make a rare violation common
}

func unshrunk(s *study) bool { return !s.Shrunk }

// stormy reports whether the smallest run still has steps of a storm. Its load is light already, and its own clients send most requests.
func (s *study) stormy() bool { return s.search.Steps.HasStorm() }

// stormShare is the share of the time that is left for shrinking a storm, which takes hundreds of short runs.
const stormShare = .6

// shrinkOn reports whether a step of the shrinking in a hunt may start another run.
func (s *study) shrinkOn() bool {
	if s.stormy() && s.step == "faults" { // that search ends by itself
		return s.inTime()
	}
	return s.search.Lab.Runs < s.began+mostShrinkRuns && s.misses < mostMisses && s.inTime()
}

// Unfinished reports whether a study could add to the case.
func (c *Case) Unfinished(simulated bool) bool {
	s := &study{Case: c, Options: Options{Simulated: simulated}}
	return c.Hurried || slices.ContainsFunc(c.steps(), func(step step) bool { return step.due(s) })
}

// Follow carries out the study of a hunt's case, or continues it. One that had too little time begins again, from its smallest run. It does
// nothing if the case's scenario can't be read.
func Follow(l *lab.Lab, c *Case, opts Options) { take(l, c, opts, c.steps()) }

func take(l *lab.Lab, c *Case, opts Options, steps []step) {
	scenario, err := c.Parse()
	if err != nil {
		return
	}
	if c.Hurried {
		c.Hurried, c.Shrunk, c.Seeds, c.Shown, c.Takes, c.Cause = false, false, 0, 0, nil, nil
	}
	s := newStudy(c, opts, scenario)
	s.search.Steps, s.search.Attempts = harness.ExactSchedule(scenario), huntAttempts
	s.search.More, s.search.First = s.shrinkOn, opts.First
	s.follow(l, steps, func(string) {})
}

// Lighten only makes the run of a case quicker, for an experiment that needs many seeds of it. It takes as long as a few such runs.
func Lighten(l *lab.Lab, c *Case, opts Options) {
	const quick, runs = 3 * time.Second, 4
	scenario, err := c.Parse()
	if err != nil || opts.Took <= quick || c.Steps > 0 {
		return
	}
	s, took, until := newStudy(c, opts, scenario), opts.Took, l.Spent+runs*opts.Took
	s.search.Lab, s.search.Steps, s.search.Attempts, s.search.Trim = l, harness.ExactSchedule(scenario), 1, true
	s.search.More = func() bool { return took > quick && l.Spent < until && (opts.Left == nil || opts.Left() > 0) }
	s.search.Shows = func(r campaign.Result) bool {
		shown := s.keepIfShown(r)
		if shown {
			took = r.Took
		}
		return shown
	}
	s.search.Faults()
	s.search.Load()
}

// Reduce only leaves out the faults, operations, and settings that a case doesn't need.
func Reduce(l *lab.Lab, c *Case, opts Options) {
	all := c.steps()
	take(l, c, opts, all[:slices.IndexFunc(all, func(s step) bool { return s.name == "requests" || s.name == "seeds" })])
}

// Spelled returns the case's scenario, with the settings that its seed has chosen, so that other seeds have them, too. It must be readable.
func (c *Case) Spelled(p profile.Profile) *scenarios.Scenario {
	scenario, _ := c.Parse()
	return &newStudy(c, Options{Profile: p}, scenario).search.Scenario
}

func newStudy(c *Case, opts Options, scenario *scenarios.Scenario) *study {
	s := &study{Case: c, Options: opts, scenario: new(*scenario)}
	// The check of power cuts takes longer than the run. That of leaks changes the run, so it has to stay.
	s.scenario.Checker.PowerCuts = scenario.Checker.PowerCuts && c.Check == "power-cuts"
	s.search = shrink.Search{Scenario: *spelledOut(s.scenario, c.Chosen, &s.Profile), Shows: s.keepIfShown, More: s.inTime}
	return s
}

// follow takes the steps that are due, and calls begin before each.
func (s *study) follow(l *lab.Lab, steps []step, begin func(name string)) {
	s.search.Lab, l.SideBySide = l, s.SideBySide
	if !s.Simulated || s.Left != nil && s.Left() < fewestRuns*s.Took {
		s.Left = nil
	}
	for _, step := range steps {
		if !step.due(s) {
			continue
		}
		begin(step.name)
		s.step, s.began, s.cut = step.name, l.Runs, false
		if s.stormy() && step.name == "faults" {
			step.share = stormShare
		}
		if s.Left != nil {
			s.until = l.Spent + max(1, time.Duration(step.share*float64(s.Left())))
		}
		step.do(s, l)
	}
}

// inTime reports whether the step that is under way may start another run.
func (s *study) inTime() bool { return s.hasTimeFor(0) }

// hasTimeFor reports whether that step could still start a run after some others. If it can't, the case is marked as hurried.
func (s *study) hasTimeFor(runs time.Duration) bool {
	if l := s.search.Lab; s.until > 0 && l.Spent+runs*l.Last >= s.until {
		s.cut, s.Hurried = true, true
	}
	return !s.cut
}

// in says whether a run has the case's violation. Any other one would lead the study to another bug.
func (s *study) in(r campaign.Result) probe.Answer {
	if r.Summary == nil {
		return probe.Answer{}
	}
	answer := probe.Bug{Symptom: &s.Symptom}.In(r.Summary)
	if answer.Symptom != nil || !s.stormy() || !s.OfData() || s.Known != nil {
		return answer
	}
	// In a storm, chance decides which request meets the wrong data first.
	for i := range r.Summary.Symptoms {
		if seen := &r.Summary.Symptoms[i]; seen.OfData() && seen.Known == nil {
			return probe.Bug{Symptom: seen}.In(r.Summary)
		}
	}
	return answer
}

// keepIfShown makes a run that of the case if it has the violation.
func (s *study) keepIfShown(r campaign.Result) bool {
	seen := s.in(r).Symptom
	if s.misses++; seen != nil {
		s.Adopt(*seen, r)
		s.scenario, s.smallest, s.misses = r.Scenario, r, 0
	}
	return seen != nil
}

func (s *study) listRequests(l *lab.Lab) {
	if !s.hasTimeFor(fewestForList) {
		return
	}
	s.list = shrink.Requests(l, s.Root, s.Run, s.scenario, new(s.Symptom), s.inTime)
	if s.list.Scenario == nil || !s.keepIfShown(s.list.Run) {
		return
	}
	s.Shrunk = true
	if test, whyNot := s.list.Test(s.Title); whyNot != nil {
		s.NoTest = whyNot.Error()
	} else {
		s.Test = string(test)
	}
}

func (s *study) tryOtherSeeds(l *lab.Lab) {
	var jobs []campaign.Job
	for n := s.Seeds; n < otherSeeds; n++ {
		// Shrinking has tried the seeds before these.
		scenario := campaign.Nth(spelledOut(s.scenario, s.Chosen, &s.Profile), s.search.Attempts+n)
		jobs = append(jobs, campaign.Job{Scenario: scenario, Fleeting: true})
	}
	for _, r := range l.Each(jobs...) {
		s.Seeds++
		if s.in(r).Symptom != nil {
			s.Shown++
		}
	}
	s.Elusive = s.Shown == 0
}

func (s *study) findCause(l *lab.Lab) {
	e := explain.Cause(l, *s.scenario, new(s.Symptom), s.Code, s.Left)
	if was := *s.Case; e.Symptom != nil {
		s.Adopt(*e.Symptom, e.Run)
		if s.scenario, s.smallest = e.Run.Scenario, e.Run; !s.ShownBy(&was.Symptom) {
			s.OtherSymptoms = append(s.OtherSymptoms, was.Symptom)
		}
		if s.Shrunk, s.Elusive, s.Takes = true, was.Elusive, was.Takes; e.Rate.Runs > 0 {
			s.Shown, s.Seeds, s.Elusive = e.Rate.Shown, e.Rate.Runs, false
		} else { // the scenario is the same
			s.Test, s.NoTest = was.Test, was.NoTest
		}
		if s.Takes != nil && len(s.Faults) < len(was.Faults) { // with that timing, it needs less
			s.Takes.Sure = false
		}
	}
	s.Cause, s.CauseKey, s.Hurried = &e.Cause, e.Key, s.Hurried || e.Hurried
}
