// Package study is the one way from a violation to its cause, for the findings of hunts and for the command shrink.
package study

import (
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/explain"
	"github.com/whitewater-kv/whitewater/harness/campaign/internal/lab"
	"github.com/whitewater-kv/whitewater/harness/campaign/probe"
	"github.com/whitewater-kv/whitewater/harness/campaign/shrink"
	"github.com/whitewater-kv/whitewater/internal/coverage"
	"github.com/whitewater-kv/whitewater/scenarios"
)

const (
	// huntAttempts is how many seeds a smaller scenario of a hunt gets to show a finding.
	huntAttempts = 2
	// mostShrinkRuns ends the shrinking of one finding in one call of a hunt.
	mostShrinkRuns = 60
	// mostMisses ends it earlier. After so many runs in a row without the finding, further ones would only find it by luck.
	mostMisses = 20
	// otherSeeds is how many further seeds of a shrunk scenario are tried. Their rate says what a run without the finding is worth later.
	otherSeeds = 6
)

// Options say where a study takes place.
type Options struct {
	Root      string         // the directory of all runs
	Simulated bool           // only then can the cause be searched for
	Code      *coverage.Code // of the server; nil = it has no coverage counters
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
}

// step is one part of a study.
type step struct {
	name string
	due  func(*study) bool
	do   func(*study, *lab.Lab)
}

// steps are the way from a violation to its cause.
var steps = []step{
	{"faults", unshrunk, func(s *study, _ *lab.Lab) { s.search.Faults() }},
	{"script", unshrunk, func(s *study, _ *lab.Lab) { s.search.Script() }},
	{"load", unshrunk, func(s *study, _ *lab.Lab) { s.search.Load(); s.Shrunk = true }},
	{"requests", func(s *study) bool { return s.Seeds == 0 && s.Test+s.NoTest == "" }, (*study).listRequests},
	{"seeds", func(s *study) bool { return s.Seeds < otherSeeds && s.Cause == nil }, (*study).tryOtherSeeds},
	{"cause", func(s *study) bool { return s.Simulated && s.Cause == nil }, (*study).findCause},
}

func unshrunk(s *study) bool { return !s.Shrunk }

// Unfinished reports whether a study could add to the case.
func (c *Case) Unfinished(simulated bool) bool {
	s := &study{Case: c, Options: Options{Simulated: simulated}}
	for _, step := range steps {
		if step.due(s) {
			return true
		}
	}
	return false
}

// Start begins the study of a hunt's case, or continues it. The caller must Close the session.
func Start(c *Case, opts Options) (*lab.Session, error) {
	scenario, err := c.Parse()
	if err != nil {
		return nil, err
	}
	s := newStudy(c, opts, scenario)
	s.search.Steps, s.search.Attempts = harness.ExactSchedule(scenario), huntAttempts
	s.search.More = func() bool { return s.search.Lab.Runs < mostShrinkRuns && s.misses < mostMisses }
	return lab.Start(func(l *lab.Lab) { s.follow(l, steps, func(string) {}) }), nil
}

func newStudy(c *Case, opts Options, scenario *scenarios.Scenario) *study {
	s := &study{Case: c, Options: opts, scenario: new(*scenario)}
	// The check of power cuts takes longer than the run.
	s.scenario.Checker.PowerCuts = scenario.Checker.PowerCuts && c.Check == "power-cuts"
	s.search = shrink.Search{Scenario: *s.scenario, Shows: s.keepIfShown}
	return s
}

// follow takes the steps that are due, and calls begin before each.
func (s *study) follow(l *lab.Lab, steps []step, begin func(name string)) {
	s.search.Lab = l
	for _, step := range steps {
		if step.due(s) {
			begin(step.name)
			step.do(s, l)
		}
	}
}

// in says whether a run has the case's violation. Any other one would lead the study to another bug.
func (s *study) in(r campaign.Result) probe.Answer {
	if r.Summary == nil {
		return probe.Answer{}
	}
	return probe.Bug{Symptom: &s.Symptom}.In(r.Summary)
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
	s.list = shrink.Requests(l, s.Root, s.Run, s.scenario, new(s.Symptom), func() bool { return true })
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
	for ; s.Seeds < otherSeeds; s.Seeds++ {
		job := campaign.Job{Scenario: campaign.Nth(s.scenario, s.search.Attempts+s.Seeds), Fleeting: true} // shrinking has tried the seeds before these
		if s.in(l.Run(job)).Symptom != nil {
			s.Shown++
		}
	}
	s.Elusive = s.Shown == 0
}

func (s *study) findCause(l *lab.Lab) {
	e := explain.Cause(l, *s.scenario, new(s.Symptom), s.Code)
	if was := *s.Case; e.Symptom != nil {
		s.Adopt(*e.Symptom, e.Run)
		if s.scenario, s.smallest = e.Run.Scenario, e.Run; !s.ShownBy(&was.Symptom) {
			s.OtherSymptoms = append(s.OtherSymptoms, was.Symptom)
		}
		if s.Shrunk, s.Elusive = true, was.Elusive; e.Rate.Runs > 0 {
			s.Shown, s.Seeds, s.Elusive = e.Rate.Shown, e.Rate.Runs, false
		} else { // the scenario is the same
			s.Test, s.NoTest = was.Test, was.NoTest
		}
	}
	s.Cause, s.CauseKey = &e.Cause, e.Key
}
