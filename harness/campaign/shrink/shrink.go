// Package shrink is the strategy that repeats a run with fewer and fewer faults, as long as it still shows the same bug.
package shrink

import (
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker/symptom"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/probe"
	"github.com/whitewater-kv/whitewater/internal/ddmin"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Search leaves out steps of the schedule first, and then lines of the script. All runs have the same seed.
type Search struct {
	scenario  *scenarios.Scenario
	bug       probe.Bug
	schedule  nemesis.Schedule // of the original run
	steps     *ddmin.Search[nemesis.Step]
	lines     *ddmin.Search[string]
	problem   error // that ended the search in the script
	wholeLoad bool  // the load doesn't end soon after the last fault
}

// New returns a search that starts from a run with a symptom. Timing differs between runs, so each candidate gets several attempts.
func New(s *scenarios.Scenario, schedule nemesis.Schedule, attempts int, bug *symptom.Symptom) *Search {
	return &Search{
		scenario: s, bug: probe.Bug{Symptom: bug}, schedule: schedule,
		steps: ddmin.Schedule(schedule, attempts), lines: ddmin.Script(s.Faults.Script, attempts),
	}
}

// Next implements campaign.Strategy.
func (s *Search) Next() (campaign.Job, bool) {
	again := campaign.Nth(s.scenario, 0)
	steps, ok := s.steps.Next()
	if !ok && s.scripted() && s.problem == nil {
		steps = s.steps.Left
		again.Faults.Script, ok = s.lines.Next()
	}
	again.Load.Duration = s.length(steps)
	return campaign.Job{Scenario: again, Schedule: steps}, ok
}

// Record implements campaign.Strategy.
func (s *Search) Record(r campaign.Result) error { return s.record(r, s.shows(r)) }

// shows reports whether a run has the bug of the original one. Any other violation would lead the search to another bug.
func (s *Search) shows(r campaign.Result) bool {
	return r.Summary != nil && s.bug.In(r.Summary).Symptom != nil
}

func (s *Search) record(r campaign.Result, violated bool) error {
	switch {
	case r.Interrupted && !violated:
	case r.Err != nil && s.steps.Done():
		s.problem = r.Err // the schedule is still worth showing
	case r.Err != nil:
		return r.Err
	case !s.steps.Done():
		s.steps.Record(violated)
	default:
		s.lines.Record(violated)
	}
	return nil
}

// Conclude implements campaign.Strategy.
func (s *Search) Conclude(signal int) (campaign.Outcome, error) {
	left := nemesis.Schedule(s.steps.Left)
	text := fmt.Sprintf("\n%d of %d faults still show the violation, in a load of %s, after %d runs%s:\n%s",
		len(left), len(s.schedule), s.length(left), s.steps.Runs, caveat(s.steps.Done()), left)
	if s.scripted() && s.problem == nil {
		text += fmt.Sprintf("\n%d of %d lines of the script still show the violation, after %d runs%s:\n",
			len(s.lines.Left), len(s.scenario.Faults.Script), s.lines.Runs, caveat(s.lines.Done()))
		for _, line := range s.lines.Left {
			text += "    - " + line + "\n"
		}
	}
	return campaign.Outcome{Exit: signal, Text: text, Problem: s.problem}, nil
}

// best returns the smallest run that is known to show the violation.
func (s *Search) best() candidate {
	c := candidate{*s.scenario, s.steps.Left}
	c.scenario.Load.Duration = s.length(c.steps)
	if s.scripted() {
		c.scenario.Faults.Script = s.lines.Left
	}
	return c
}

// scripted reports whether there is a script, and a step left that can run it.
func (s *Search) scripted() bool { return len(s.scenario.Faults.Script) > 0 && len(s.steps.Left) > 0 }

func (s *Search) length(steps nemesis.Schedule) time.Duration {
	if s.wholeLoad || len(s.scenario.Load.Requests) > 0 { // a list ends by itself
		return s.scenario.Load.Duration
	}
	return ddmin.Length(steps, s.schedule, s.scenario.Load.Duration)
}

func caveat(done bool) string {
	if done {
		return ""
	}
	return "; the budget ran out, so fewer may be enough"
}
