package bisection

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/bisect"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Symptom says which runs show the bug: those with a violation, or those that miss a claim.
type Symptom struct {
	Checks  []string `json:"checks,omitempty"`  // only their violations count; empty = all
	Finding string   `json:"finding,omitempty"` // only violations with this text count
	Claims  []string `json:"claims,omitempty"`  // if there are any, only they count
}

// Complete takes the claims from the scenario, and refuses unknown checks and combinations that can't work.
func (y *Symptom) Complete(s *scenarios.Scenario, known []string) error {
	for _, c := range s.Claims {
		y.Claims = append(y.Claims, c.Expr)
	}
	restricted := len(y.Checks) > 0 || y.Finding != ""
	for _, name := range y.Checks {
		if !slices.Contains(known, name) {
			return fmt.Errorf("--check: %w", scenarios.Unknown("check", name, known))
		}
		if len(s.Checks) > 0 && !slices.Contains(s.Checks, name) {
			return fmt.Errorf("--check %s: the scenario doesn't run this check; it runs %s", name, strings.Join(s.Checks, ", "))
		}
	}
	switch {
	case restricted && len(y.Claims) > 0:
		return errors.New("--claim cannot be used with --check or --finding: search for a missed claim or for a violation")
	case (restricted || len(y.Claims) > 0) && s.Abort.On != "":
		return errors.New("--stop-on-violation cannot be used with --check, --finding, or --claim: another violation could end a run too early")
	}
	return nil
}

// noun names the symptom in a sentence.
func (y Symptom) noun() string {
	if len(y.Claims) > 0 {
		return "a missed claim"
	}
	return "the violation"
}

// of says whether a run shows the bug, and why.
func (y Symptom) of(s *reports.Summary) (bisect.Outcome, string) {
	switch s.Exit {
	case reports.ExitPass, reports.ExitViolation, reports.ExitClaim:
	default:
		return bisect.Unknown, s.Reason
	}
	if len(y.Claims) > 0 {
		return claimed(s)
	}
	doubt := unfinished(s)
	for _, r := range s.Checks {
		if len(y.Checks) > 0 && !slices.Contains(y.Checks, r.Checker) {
			continue
		}
		switch r.Verdict {
		case checker.Fail:
			why, all := y.match(r)
			if why != "" {
				return bisect.Present, r.Checker + ": " + why
			}
			if !all {
				doubt = r.Checker + ": too many other violations to list all"
			}
		case checker.Unknown:
			doubt = r.Checker + ": " + r.Why
		case checker.Skipped:
			if len(y.Checks) > 0 {
				doubt = r.Checker + ": " + r.Why
			}
		}
	}
	if doubt != "" {
		return bisect.Unknown, doubt
	}
	if s.Exit == reports.ExitViolation {
		return bisect.Absent, "only other violations: " + s.Reason
	}
	return bisect.Absent, s.Reason
}

// match returns the violation that contains the text; "" if none does. all is false if the list of violations was cut.
func (y Symptom) match(r checker.Result) (why string, all bool) {
	found := []string{r.Why}
	for _, c := range r.Counterexample {
		found = append(found, c.Why)
	}
	found = append(found, r.Details...)
	for _, text := range found {
		if strings.Contains(text, y.Finding) {
			return text, true
		}
	}
	// Each kind of violation has a counterexample, as long as there are fewer than the limit.
	return "", len(r.Details) < verdict.Lines || len(r.Counterexample) < verdict.Examples
}

// unfinished says why a run without the violation proves nothing; "" if it does. A run with another violation hides this.
func unfinished(s *reports.Summary) string {
	switch {
	case s.Meta.Cut():
		return "the run was cut off"
	case s.Meta.Incomplete != "":
		return "not everything was checked: " + s.Meta.Incomplete
	case len(s.Faults) < s.Meta.Planned:
		return fmt.Sprintf("%d of %d planned faults never ran", s.Meta.Planned-len(s.Faults), s.Meta.Planned)
	}
	for _, f := range s.Faults {
		if !f.TookEffect {
			return "a fault took no effect: " + s.Describe(f.Fault)
		}
	}
	return ""
}

// claimed judges a run by its claims alone.
func claimed(s *reports.Summary) (bisect.Outcome, string) {
	outcome, reason := bisect.Absent, ""
	for _, c := range s.Claims {
		text := c.Expr + ", measured " + c.ShowValue()
		switch c.Verdict {
		case claims.Missed:
			return bisect.Present, text
		case claims.Met:
			if reason == "" {
				reason = text
			}
		default:
			outcome, reason = bisect.Unknown, c.Expr+": "+c.Why
		}
	}
	return outcome, reason
}
