package bisection

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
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

// claimed judges a run by its claims alone.
func claimed(s *reports.Summary) (bisect.Outcome, string) {
	if !slices.Contains([]int{reports.ExitPass, reports.ExitViolation, reports.ExitClaim}, s.Exit) {
		return bisect.Unknown, s.Reason
	}
	outcome, reason := bisect.Absent, ""
	for _, c := range s.Claims {
		text := c.Expr + ", measured " + c.ShowValue()
		switch c.Verdict {
		case claims.Missed:
			return bisect.Present, text
		case claims.Met:
			reason = cmp.Or(reason, text)
		default:
			outcome, reason = bisect.Unknown, c.Expr+": "+c.Why
		}
	}
	return outcome, reason
}

// bug is what the probes look for: a violation that fits the flags, and is the same as an earlier one of the bad release, if there was one.
func (y Symptom) bug(earlier *symptom.Symptom) probe.Bug {
	return probe.Bug{Symptom: earlier, Checks: y.Checks, Says: func(why string) bool { return strings.Contains(why, y.Finding) }}
}
