package shrink

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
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
	misses   int // since the last run with the violation
	seed     uint64
	smallest campaign.Result // the last run with the violation
}

// NewSimulated returns a search that starts from a run with a violation. Only violations of the checks that it fails count.
func NewSimulated(s *scenarios.Scenario, schedule nemesis.Schedule, attempts int, original *reports.Summary) *Simulated {
	return &Simulated{faults: New(s, schedule, attempts), original: original, attempts: attempts, seed: s.Seed}
}

// Next implements campaign.Strategy.
func (s *Simulated) Next() (campaign.Job, bool) {
	job, ok := s.faults.Next()
	c := candidate{*job.Scenario, job.Schedule}
	if !ok && s.load == nil {
		s.load = &lighter{best: s.faults.best(), tries: s.attempts}
	}
	if !ok {
		c, ok = s.load.next()
	}
	c.scenario.Seed = s.seed + uint64(s.misses%s.attempts)
	return campaign.Job{Scenario: c.settled(), Schedule: append(nemesis.Schedule{}, c.steps...)}, ok
}

// Record implements campaign.Strategy.
func (s *Simulated) Record(r campaign.Result) error {
	shown := r.Summary != nil && slices.ContainsFunc(r.Summary.Checks, s.again)
	if s.misses++; shown {
		s.smallest, s.seed, s.misses = r, r.Scenario.Seed, 0
	}
	switch {
	case s.load == nil:
		return s.faults.record(r, shown)
	case r.Err == nil && (shown || !r.Interrupted):
		s.load.record(shown)
	}
	if r.Interrupted {
		return nil
	}
	return r.Err
}

// again reports whether a check fails that failed in the original run.
func (s *Simulated) again(now checker.Result) bool {
	return now.Verdict == checker.Fail && slices.ContainsFunc(s.original.Checks, func(then checker.Result) bool {
		return then.Checker == now.Checker && then.Verdict == checker.Fail
	})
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
