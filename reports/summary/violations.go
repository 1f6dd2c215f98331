package summary

import (
	"cmp"
	"path"
	"slices"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// Violation is an anomaly that a run showed, however many checks found it, and however often.
type Violation struct {
	checker.Anomaly
	Checks   []string
	Examples []Counterexample // the first one is the one to show
}

// Violations groups the counterexamples by anomaly, the cause first, and then in the order of the checks. One that is about the same operation as another check's
// only adds its check to that one, unless it has a drawing.
func (s *Summary) Violations() (all []Violation) {
	examples := s.Counterexamples
	if i := s.lead(); i > 0 {
		examples = slices.Concat(examples[i:i+1], examples[:i], examples[i+1:])
	}
	for _, c := range examples {
		at := slices.IndexFunc(all, func(v Violation) bool { return slices.ContainsFunc(v.Examples, c.repeats) })
		repeated := at >= 0 && !c.drawn()
		if !repeated {
			at = slices.IndexFunc(all, func(v Violation) bool { return v.Title == c.Title })
		}
		if at < 0 {
			at, all = len(all), append(all, Violation{Anomaly: c.Anomaly})
		}
		v := &all[at]
		if !repeated {
			v.Examples = append(v.Examples, c)
		}
		v.Checks = distinct.Append(v.Checks, c.Check)
	}
	return all
}

// repeats reports whether another check has accused the same operation.
func (c Counterexample) repeats(other Counterexample) bool {
	return c.Check != other.Check && slices.ContainsFunc(c.Ops, func(op history.Op) bool { return c.Accused(op) && other.Accused(op) })
}

// Foremost are a few of the counterexamples: what each failed check puts first before any further ones, and of one
// check's those that it drew a picture of before others.
func (s *Summary) Foremost(most int) (some []Counterexample) {
	seen := map[string]int{}
	rank := make([]int, len(s.Counterexamples)) // of each within its check
	for _, drawn := range []bool{true, false} {
		for i, c := range s.Counterexamples {
			if c.drawn() == drawn {
				rank[i] = seen[c.Check]
				seen[c.Check]++
			}
		}
	}
	order := make([]int, len(rank))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(rank[i], rank[j]) })
	for _, i := range order[:min(most, len(order))] {
		some = append(some, s.Counterexamples[i])
	}
	return some
}

func (c Counterexample) drawn() bool {
	for name := range c.Files {
		if path.Ext(name) == ".svg" {
			return true
		}
	}
	return false
}

// Headline is the counterexample that the reason of a violation is about; nil after other verdicts. It shows the cause, and not one of its
// consequences.
func (s *Summary) Headline() *Counterexample {
	if i := s.lead(); i >= 0 && s.Exit == ExitViolation {
		return &s.Counterexamples[i]
	}
	return nil
}

// lead returns the place of the counterexample that shows the cause, or -1. A crash comes first, and a hunt's run shows what its finding is
// named after. Otherwise, the order of the checks decides, because the first ones explain wrong data best.
func (s *Summary) lead() int {
	cause := s.cause()
	if cause == nil {
		return -1
	}
	fitting := cause.Sightings
	if cause.Lead.Crash != nil || s.Meta.Scenario == history.HuntScenario {
		fitting = []symptom.Sighting{*cause.Lead}
	}
	return slices.IndexFunc(s.Counterexamples, func(c Counterexample) bool {
		return slices.ContainsFunc(fitting, func(found symptom.Sighting) bool { return c.Check == found.Check && c.Name == found.Name })
	})
}

// Title names a violation: by its anomaly, or in a hunt as the hunt does. It is "" after other verdicts.
func (s *Summary) Title() string {
	switch c := s.Headline(); {
	case c == nil:
		return ""
	case s.Meta.Scenario != history.HuntScenario:
		return c.Title
	}
	return s.cause().Title
}

// violation is the sentence about the cause of a violation.
func (s *Summary) violation() string {
	i := s.lead()
	if i < 0 {
		return s.first(checker.Fail)
	}
	c := &s.Counterexamples[i]
	for _, r := range s.Checks {
		if r.Checker == c.Check && s.firstOf(r) == c {
			return r.Why // which also counts the others
		}
	}
	return c.Why
}

func (s *Summary) firstOf(r checker.Result) *Counterexample {
	for i := range s.Counterexamples {
		if s.Counterexamples[i].Check == r.Checker {
			return &s.Counterexamples[i]
		}
	}
	return nil
}

// Found is what a check found, for a list of checks: of a violation that is shown above the list, only the title.
func (s *Summary) Found(r checker.Result) string {
	if c := s.firstOf(r); c != nil {
		return c.Title
	}
	return r.Why
}

// Titled is what a check found, for a place where it stands alone: "Stale read (linearizable): key x: …".
func (s *Summary) Titled(r checker.Result) string {
	if c := s.firstOf(r); c != nil {
		return c.Title + " (" + r.Checker + "): " + r.Why
	}
	return r.Checker + ": " + r.Why
}

// Skipped are the names of the checks that had nothing to judge.
func (s *Summary) Skipped() (names []string) {
	for _, r := range s.Checks {
		if r.Verdict == checker.Skipped {
			names = append(names, r.Checker)
		}
	}
	return names
}

// anomalyOf also has words for the findings of a check that isn't built in.
func anomalyOf(check, kind string) checker.Anomaly {
	if a, ok := checker.AnomalyOf(check, kind); ok {
		return a
	}
	return checker.Anomaly{Title: "Broken guarantee", Seen: "the store did something that a check forbids", Rule: "The check's message says what was expected."}
}

// otherFindings names the further findings that a hunt lists for this run, beside the one in the title.
func (s *Summary) otherFindings() (lines []string) {
	for _, y := range s.Symptoms {
		if s.Meta.Scenario == history.HuntScenario && y.Title != s.Title() {
			lines = append(lines, "this run reproduces the hunt's finding: "+y.Title)
		}
	}
	return lines
}
