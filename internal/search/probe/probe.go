// Package probe asks whether a build still shows a bug.
//
// With other code, a seed is another run, so one pass proves little. A Probe runs a scenario with seed after seed, decides for each run whether
// it shows the bug, lacks it, or says nothing, and counts the answers. The command specimens has one probe for the release
// with a bug and one for the release with its fix, and bisect has one for each release.
package probe

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Bug is what a probe looks for. Everything that is set must fit; the zero value is any violation.
type Bug struct {
	Symptom *symptom.Symptom // that it showed in another run
	Known   *known.Bug
	Checks  []string          // one of which finds it
	Says    func(string) bool // accepts the sentence of a finding
}

// Answer is what one run says about a bug.
type Answer struct {
	Outcome bisect.Outcome
	Reason  string
	// If the bug is present, these are the run's symptom, and the finding in it that fits.
	Symptom  *symptom.Symptom
	Sighting *symptom.Sighting
}

// In says whether a run shows the bug. It only lacks it if all its faults took effect, and the checks that could find the bug came to a verdict.
func (b Bug) In(s *reports.Summary) Answer {
	for i := range s.Symptoms {
		if found := b.in(&s.Symptoms[i]); found != nil {
			return Answer{bisect.Present, found.Check + ": " + found.Why, &s.Symptoms[i], found}
		}
		if behind := s.Symptoms[i].Behind; behind != nil && b.Symptom != nil {
			if found := b.in(behind); found != nil {
				return Answer{bisect.Present, found.Check + ": " + found.Why, behind, found}
			}
		}
	}
	doubt := unfinished(s)
	for _, r := range s.Checks {
		concerned := len(b.Checks) == 0 || slices.Contains(b.Checks, r.Checker)
		if concerned && r.Verdict == checker.Unknown || concerned && r.Verdict == checker.Skipped && len(b.Checks) > 0 {
			doubt = cmp.Or(doubt, r.Checker+": "+r.Why)
		}
	}
	switch {
	case doubt != "":
		return Answer{Outcome: bisect.Unknown, Reason: doubt}
	case s.Exit == reports.ExitViolation:
		return Answer{Outcome: bisect.Absent, Reason: "only other violations: " + s.Reason}
	}
	return Answer{Outcome: bisect.Absent, Reason: s.Reason}
}

// in returns the finding of a symptom that is the bug, or nil.
func (b Bug) in(s *symptom.Symptom) *symptom.Sighting {
	if b.Symptom != nil && !symptom.Same(b.Symptom, s) {
		return nil
	}
	for _, found := range append([]symptom.Sighting{*s.Lead}, s.Sightings...) {
		switch {
		case b.Known != nil && !slices.Contains(found.Fits, b.Known):
		case b.Symptom == nil && len(b.Checks) > 0 && !slices.Contains(b.Checks, found.Check):
		case b.Says == nil || b.Says(found.Why):
			return &found
		}
	}
	return nil
}

// unfinished says why a run without the bug proves nothing; "" if it does. Another violation would hide that in the run's verdict.
func unfinished(s *reports.Summary) string {
	switch {
	case s.Exit == reports.ExitEnvironment || s.Exit == reports.ExitInternal:
		return s.Reason
	case s.Meta.Cut():
		return "the run was cut off"
	case s.Meta.Incomplete != "":
		return "not everything was checked: " + s.Meta.Incomplete
	case len(s.Faults) < s.Meta.Planned:
		return fmt.Sprintf("%d of %d planned faults never ran", s.Meta.Planned-len(s.Faults), s.Meta.Planned)
	}
	for _, f := range s.Faults {
		if !f.TookEffect && !f.Repeated {
			return "a fault had no effect: " + s.Describe(f.Fault)
		}
	}
	return ""
}

// Probe looks for a bug in one build.
type Probe struct {
	Bug
	Scenario *scenarios.Scenario // with the build, and the first seed

	Begun    int // runs; a caller that continues a search sets it
	Rate         // of the runs with an answer
	Unjudged int // runs that say nothing about the bug
}

// Rate is in how many runs a bug showed.
type Rate = blame.Count

// Next returns the run with the next seed.
func (p *Probe) Next() campaign.Job {
	p.Begun++
	return campaign.Job{Scenario: campaign.Nth(p.Scenario, p.Begun-1)}
}

// Record takes the result of a run that has a summary.
func (p *Probe) Record(r campaign.Result) Answer {
	answer := p.In(r.Summary)
	if r.Interrupted && answer.Outcome == bisect.Absent {
		answer = Answer{Outcome: bisect.Unknown, Reason: "the run was interrupted"}
	}
	if answer.Outcome == bisect.Unknown {
		p.Unjudged++
	} else {
		p.Add(answer.Outcome == bisect.Present)
	}
	return answer
}
