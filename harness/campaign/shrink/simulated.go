package shrink

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/symptom"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Simulated is the search in simulated time. After the faults, it shrinks the load, and it ends with one run that shows the violation
// whenever it is replayed. A seed would only repeat its run, so each further attempt with a candidate has the next one.
type Simulated struct {
	faults   *Search
	load     *lighter // nil until the faults are done
	original *reports.Summary
	attempts int
	calm     int // attempts without any fault that are still to come
	misses   int // since the last run with the violation
	seed     uint64
	smallest campaign.Result // the last run with the violation
}

// NewSimulated returns a search that starts from a run with a violation. It follows the first symptom.
func NewSimulated(s *scenarios.Scenario, schedule nemesis.Schedule, attempts int, original *reports.Summary) *Simulated {
	return &Simulated{faults: New(s, schedule, attempts, &original.Symptoms[0]), original: original, attempts: attempts, seed: s.Seed}
}

// NewOfScenario returns a search for a caller that decides what counts as the violation, and uses RecordShown. It finds out which faults are
// needed: it begins without any, and leaves the load as it is until that is known.
func NewOfScenario(s *scenarios.Scenario, schedule nemesis.Schedule, attempts int) *Simulated {
	search := &Simulated{faults: New(s, schedule, attempts, nil), attempts: attempts, seed: s.Seed}
	search.faults.wholeLoad = true
	if len(schedule) > 1 { // a single one is left out first anyway
		search.calm = attempts
	}
	return search
}

// Next implements campaign.Strategy.
func (s *Simulated) Next() (campaign.Job, bool) {
	job, ok := s.faults.Next()
	c := candidate{*job.Scenario, job.Schedule}
	if s.calm > 0 {
		c.steps = nil
	}
	if !ok && s.load == nil {
		reductions := slices.Concat([]reduction{(*candidate).withoutRaces}, withoutHolds(c.scenario.Timing.Holds),
			withoutVariables(c.scenario.Target), reductionsOf(c.scenario.Load))
		s.load = &lighter{best: s.faults.best(), tries: s.attempts, reductions: reductions}
	}
	if !ok {
		c, ok = s.load.next()
	}
	c.scenario.Seed = s.nextSeed()
	return campaign.Job{Scenario: c.settled(), Schedule: append(nemesis.Schedule{}, c.steps...)}, ok
}

func (s *Simulated) nextSeed() uint64 { return s.seed + uint64(s.misses%s.attempts) }

// Record implements campaign.Strategy.
func (s *Simulated) Record(r campaign.Result) error {
	shown := s.faults.shows(r)
	switch {
	case shown:
		s.smallest = r
	case r.Interrupted:
		return nil
	case r.Err != nil && s.load == nil:
		return s.faults.record(r, false)
	case r.Err != nil:
		return r.Err
	}
	s.RecordShown(shown)
	return nil
}

// RecordShown takes whether the job that Next returned showed the violation.
func (s *Simulated) RecordShown(shown bool) {
	if shown {
		s.seed, s.misses = s.nextSeed(), 0
	} else {
		s.misses++
	}
	switch {
	case s.calm > 0 && shown:
		s.calm, s.faults.steps.Left = 0, nil
	case s.calm > 0:
		s.calm--
	case s.load == nil:
		_ = s.faults.record(campaign.Result{}, shown) // only a result with an error gives one
	default:
		s.load.record(shown)
	}
}

// Smallest returns the smallest run so far, with all of its faults at fixed times, and its symptom. The run is "" if it is still the one that
// the search began with. It is for callers that use Record.
func (s *Simulated) Smallest() (run string, scenario *scenarios.Scenario, bug *symptom.Symptom) {
	if sum := s.smallest.Summary; sum != nil {
		return sum.Meta.Run, s.smallest.Scenario, s.faults.bug.In(sum).Symptom
	}
	original := candidate{*s.faults.scenario, s.faults.schedule}
	return "", original.settled(), s.faults.bug.Symptom
}

// Conclude implements campaign.Strategy.
func (s *Simulated) Conclude(signal int) (campaign.Outcome, error) {
	o, err := s.faults.Conclude(signal)
	sum := s.smallest.Summary
	if sum == nil {
		o.Text += "\nno smaller run showed the violation; more --attempts may find one\n"
		return o, err
	}
	runs, done := 0, false
	if s.load != nil {
		_, more := s.load.next()
		runs, done = s.load.runs, !more
	}
	l := s.smallest.Scenario.Load
	o.Text += fmt.Sprintf("\n%d of %d operations still show it, from %d clients in a load of %s, after %d more runs%s:\n%s",
		sum.Total, s.original.Total, l.Clients.For(s.smallest.Scenario.Target.Nodes), l.Duration, runs, caveat(done), s.smallest.Schedule)
	o.Text += fmt.Sprintf("\nthis shows it every time, in about %s:\n   %s\n", s.smallest.Took.Round(100*time.Millisecond), sum.Reproduce.Command)
	return o, err
}
