package ci

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/internal/reporting/junit"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// WriteJUnit writes runs as JUnit XML: a suite for each run, a case for each check and claim. A suite has a failure or an error if, and only
// if, its run's exit code isn't 0. No two cases of a file have the same class and name.
func WriteJUnit(w io.Writer, runs ...*summary.Summary) error {
	var suites []junit.Suite
	for _, s := range runs {
		suites = append(suites, junitSuite(s, names(s, len(runs) > 1 || s.Variant != "")))
	}
	return junit.Write(w, suites...)
}

// classes are what a run's cases belong to.
type classes struct{ run, checks, claims, faults string }

// names are a run's classes; of one of several they say which run it is.
func names(s *summary.Summary, several bool) classes {
	if !several {
		return classes{run: s.Meta.Scenario, checks: s.Meta.Scenario + ".checks", claims: "claims", faults: "fault"}
	}
	run := s.Meta.Scenario + "." + cmp.Or(s.Variant, fmt.Sprintf("seed=%d", s.Meta.Seed))
	return classes{run: run, checks: run + ".checks", claims: run + ".claims", faults: run + ".faults"}
}

func junitSuite(s *summary.Summary, names classes) junit.Suite {
	out := junit.Suite{Name: s.Meta.Scenario, Time: xmlSeconds(s.Latency.Length)}
	for _, p := range [][2]string{
		{"run", s.Meta.Run}, {"seed", fmt.Sprint(s.Meta.Seed)}, {"target", s.Meta.System()}, {"program", s.Program},
		{"repro", s.Reproduce.Command}, {"verdict", s.Verdict}, {"exit_code", fmt.Sprint(s.Exit)},
	} {
		out.Properties = append(out.Properties, junit.Property{Name: p[0], Value: p[1]})
	}
	if started := summary.Started(s); !started.IsZero() {
		out.Timestamp = started.UTC().Format("2006-01-02T15:04:05")
	}
	for _, r := range s.Checks {
		out.Cases = append(out.Cases, checkCase(s, r, names.checks))
	}
	for _, c := range s.Claims {
		out.Cases = append(out.Cases, claimCase(c, names.claims))
	}
	for _, c := range s.Coverage() {
		if !c.Short() || !c.Optional || c.Name == "records" { // such a check is skipped itself
			continue
		}
		class, name := names.run+".coverage", strings.TrimSpace(c.Check+" "+c.Name+" "+string(c.Node))
		if c.Fault != "" {
			class, name = names.faults, c.Fault
		}
		out.Cases = append(out.Cases, junit.Case{Class: class, Name: name, Time: "0", Skipped: &junit.Reason{Message: "not tested: " + c.Subject() + ": " + c.Gap}})
	}
	out.Excuse(s.Exit == summary.ExitPass, s.Allowed)
	if rest := runCase(s, &out, names.run); rest != nil {
		out.Cases = append(out.Cases, *rest)
	}
	return out
}

func checkCase(s *summary.Summary, r checker.Result, class string) junit.Case {
	c := junit.Case{Class: class, Name: r.Checker, Time: xmlSeconds(r.Took)}
	switch {
	case s.Expect == "violation" && r.Verdict == checker.Fail:
		// A negative control: the violation is what was asked for.
	case r.Verdict == checker.Fail:
		c.Failure = &junit.Reason{Type: "violation", Message: r.Why, Text: counterexampleText(s, r.Checker)}
	case r.Verdict == checker.Skipped:
		c.Skipped = &junit.Reason{Message: r.Why}
	case r.Verdict == checker.Unknown && !(s.Expect == "violation" && s.Exit == summary.ExitPass):
		c.Error = &junit.Reason{Type: "unknown", Message: r.Why}
	}
	return c
}

func claimCase(j claims.Judged, class string) junit.Case {
	c := junit.Case{Class: class, Name: j.Expr, Time: "0", File: j.File}
	message := strings.TrimSpace(fmt.Sprintf("measured %s %s", j.ShowValue(), j.Interval()))
	if j.Why != "" {
		message += ": " + j.Why
	}
	switch j.Verdict {
	case claims.Missed:
		c.Failure = &junit.Reason{Type: "claim", Message: message}
	case claims.Inconclusive:
		c.Error = &junit.Reason{Type: "unknown", Message: strings.TrimSuffix(message+"; "+j.Advice(), "; ")}
	}
	return c
}

// runCase is a case for what a suite's checks and claims don't say about its run: without it, a run that did not happen would read as one
// without failures.
func runCase(s *summary.Summary, rest *junit.Suite, class string) *junit.Case {
	c := &junit.Case{Class: class, Name: "run", Time: xmlSeconds(s.Latency.Length)}
	why := &junit.Reason{Type: strings.ToLower(strings.Fields(summary.Word(s.Exit))[0]), Message: s.Reason, Text: strings.Join(s.Details, "\n")}
	failures, errors := rest.Count()
	switch s.Exit {
	case summary.ExitPass:
		if len(s.Allowed) > 0 && !slices.ContainsFunc(rest.Cases, func(c junit.Case) bool { return c.Allowed }) {
			c.Skipped = &junit.Reason{Message: s.Reason}
		} else if len(rest.Cases) > 0 {
			return nil
		}
	case summary.ExitViolation, summary.ExitClaim:
		if c.Failure = why; failures > 0 {
			return nil
		}
	default:
		if c.Error = why; s.Exit == summary.ExitUnknown && errors > 0 && s.Meta.Incomplete == "" {
			return nil
		}
	}
	return c
}

func counterexampleText(s *summary.Summary, check string) string {
	var text strings.Builder
	for _, c := range s.Counterexamples {
		if c.Check != check {
			continue
		}
		text.WriteString(c.Title + ": " + c.Seen + "\n" + c.Why + "\n")
		for _, op := range c.Ops {
			text.WriteString("  " + s.LineOf(c, op) + "\n")
		}
		for _, t := range c.Tables {
			text.WriteString("  " + strings.ReplaceAll(strings.TrimSpace(summary.TableText(t)), "\n", "\n  ") + "\n")
		}
		for _, note := range slices.Concat(c.Notes, c.Context, c.Facts) {
			text.WriteString("  " + note + "\n")
		}
	}
	return text.String()
}

func xmlSeconds(d time.Duration) string { return fmt.Sprintf("%.3f", d.Seconds()) }
