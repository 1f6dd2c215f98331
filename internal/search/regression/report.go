package regression

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/ci"
	"github.com/whitewater-kv/whitewater/internal/text/outline"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Title returns the name of the bug.
func (t *Test) Title() string {
	return cmp.Or(t.Scenario.Finding.Title, t.Scenario.Finding.Symptoms[0])
}

// Reason says in a sentence why the test has its status.
func (t *Test) Reason() string {
	recorded, seeds := t.recorded(), verdict.Count(t.Rate.Runs, "seed")
	switch {
	case t.rarer():
		return fmt.Sprintf("only %v seeds have its symptom, and %v had it before; that is a rarer bug, or an incomplete fix", t.Rate, recorded)
	case t.Rate.Shown > 0:
		return fmt.Sprintf("%v seeds reproduce it", t.Rate)
	case t.Rate.Runs == 0 && t.others > 0:
		return "every run has another violation, so it isn't known whether this one is fixed"
	case t.Rate.Runs == 0:
		return "no run reached a verdict on it"
	case t.unchanged:
		return seeds + " didn't reproduce it, but the files that the store is known to use haven't changed, so a fix isn't confirmed"
	case t.oftenUnjudged():
		return fmt.Sprintf("%s didn't reproduce it, but %d more had no verdict, so a fix isn't confirmed", seeds, t.unjudged)
	case t.Scenario.Finding.Simulated != t.Simulated:
		return fmt.Sprintf("%s didn't reproduce it, but its failure rate was measured in %s time, so a fix isn't confirmed", seeds, timeOf(!t.Simulated))
	case recorded.Runs == 0 && t.FallbackMode != "":
		return fmt.Sprintf("%s didn't reproduce it, but its failure rate wasn't measured in %s, so a fix isn't confirmed", seeds, t.FallbackMode)
	case recorded.Runs == 0:
		return seeds + " didn't reproduce it, but its failure rate was never measured, so a fix isn't confirmed"
	case !Decidable(recorded) && t.Chance() > FixedBelow:
		return fmt.Sprintf("%s didn't reproduce it, but it is too rare to decide: only %v seeds did before", seeds, recorded)
	}
	return fmt.Sprintf("%s didn't reproduce it, and %v did before; the chance of having missed it is %.2g %%", seeds, recorded, max(100*t.Chance(), .01))
}

func timeOf(simulated bool) string {
	if simulated {
		return "simulated"
	}
	return "real"
}

const unchangedNote = "the store's programs, target file, and settings are the same as when it had the bug; " +
	"rebuild it, or if your fix is elsewhere, remove finding.build from the test"

// details says whether the store is unchanged, and names the runs that were kept, with a label each.
func (t *Test) details() (rows [][]string) {
	add := func(label string, r *campaign.Result, text string) {
		rows = append(rows, []string{label, verdict.ClipLine(text, 400)})
		if r.Summary != nil {
			rows = append(rows, []string{"report", r.Summary.Report})
		}
	}
	if t.unchanged {
		rows = append(rows, []string{"unchanged", unchangedNote})
	}
	if t.failure != nil {
		add("proof", t.failure, t.failure.Reason())
	}
	if r := t.otherViolation; r != nil {
		title := "a violation"
		if len(r.Summary.Symptoms) > 0 {
			title = r.Summary.Symptoms[0].Title
		}
		add("other", r, fmt.Sprintf("%s, in %s: %s", title, verdict.Count(t.others, "seed"), r.Reason()))
	}
	if t.withoutVerdict != nil && t.Exit() != reports.ExitViolation {
		add("unknown", t.withoutVerdict, fmt.Sprintf("%s may have hidden the bug: %s", verdict.Count(t.unjudged, "seed"), t.whyUnjudged))
	}
	return rows
}

// Text returns the result of the test for a terminal.
func (t *Test) Text() string { return outline.Outline{t.section()}.Text(0) }

func (t *Test) section() outline.Section {
	rows := slices.Concat([][]string{{"test", t.Name}, {"result", t.Reason()}}, t.details(), t.addedRows(), t.fallback().rows())
	return outline.Section{Label: strings.ToUpper(string(t.Status())), Title: t.Title(), Rows: rows}
}

func (t *Test) progress() string {
	return fmt.Sprintf("%s: %d of %s have failed", t.Name, t.Rate.Shown+t.others, verdict.Count(t.Rate.Runs+t.others, "seed"))
}

// document is a suite's result for programs.
type document struct {
	Schema   string         `json:"schema"`
	Verdict  string         `json:"verdict"`
	ExitCode int            `json:"exit_code"`
	Findings []testDocument `json:"findings"`
}

type testDocument struct {
	File     string  `json:"file"`
	Title    string  `json:"title"`
	Status   Status  `json:"status"`
	Reason   string  `json:"reason"`
	Seeds    int     `json:"seeds"`    // that had a verdict on the bug
	Failures int     `json:"failures"` // of those
	Others   int     `json:"other_violations"`
	Unjudged int     `json:"seeds_without_verdict"`
	Chance   float64 `json:"chance"`           // of having missed the bug
	Report   string  `json:"report,omitempty"` // of a run with a violation

	Fallback  *fallback `json:"fallback,omitempty"`
	Unchanged bool      `json:"unchanged,omitempty"` // the store is the one that had the bug
}

func (s *Suite) outcome() campaign.Outcome {
	doc := document{Schema: "whitewater/regression/1", Verdict: strings.ToLower(reports.Word(s.exit())), ExitCode: s.exit()}
	for _, t := range s.Tests {
		entry := testDocument{t.Name, t.Title(), t.Status(), t.Reason(), t.Rate.Runs, t.Rate.Shown, t.others, t.unjudged, t.Chance(), "", t.fallback(), t.unchanged}
		if t.Exit() == reports.ExitViolation {
			entry.Report = t.Summary().Report
		}
		doc.Findings = append(doc.Findings, entry)
	}
	result := s.outline()
	return campaign.Outcome{Exit: doc.ExitCode, Text: result.Text(s.Width), Markdown: result.Markdown(campaign.Mark(doc.ExitCode)), Document: doc}
}

// outline returns the verdict, the tests that have caused it, and then the others. The status of a single test is the verdict.
func (s *Suite) outline() (all outline.Outline) {
	if len(s.Tests) > 1 {
		all = outline.Outline{{Label: reports.Word(s.exit()), Title: s.tally()}}
	}
	rank := func(t *Test) int {
		return slices.Index([]bool{t.Exit() == s.exit(), t.Exit() != reports.ExitPass, true}, true)
	}
	for _, t := range slices.SortedStableFunc(slices.Values(s.Tests), func(a, b *Test) int { return rank(a) - rank(b) }) {
		all = append(all, t.section())
	}
	return all
}

// tally counts the tests by their status: "3 findings: 2 fixed, 1 still there".
func (s *Suite) tally() string {
	counts := map[Status]int{}
	for _, t := range s.Tests {
		counts[t.Status()]++
	}
	var parts []string
	for _, status := range []Status{Fixed, StillThere, AnotherBug, Undecided} {
		label := string(status)
		if status == AnotherBug {
			label = "with " + label
		}
		if counts[status] > 0 {
			parts = append(parts, fmt.Sprint(counts[status], " ", label))
		}
	}
	return verdict.Count(len(s.Tests), "finding") + ": " + strings.Join(parts, ", ")
}

// Runs returns the suite as one run with a check for each test, for reports that are made for runs.
func (s *Suite) Runs() []*summary.Summary {
	var checks []checker.Result
	for _, t := range s.Tests {
		c := checker.Result{Checker: t.Name, Verdict: checker.Fail, Why: fmt.Sprintf("%s: %s: %s", t.Status(), t.Title(), t.explanation())}
		switch {
		case t.Status() == Fixed:
			c.Verdict = checker.Pass
		case t.Status() == Undecided && s.AllowUnknown:
			c.Verdict = checker.Skipped
		case t.Status() == Undecided:
			c.Verdict = checker.Unknown
		}
		for _, row := range t.details() {
			c.Details = append(c.Details, row[0]+": "+row[1])
		}
		checks = append(checks, c)
	}
	meta := history.Meta{Scenario: "findings", Target: s.Tests[0].Scenario.Target.Name, Version: s.Tests[0].Version}
	return []*summary.Summary{reports.Summarise(&history.History{Meta: meta}, checks, reports.Options{Signal: s.signal})}
}

// Export writes the concluded suite as "junit", "json", or "markdown".
func (s *Suite) Export(w io.Writer, format, _ string) error {
	if format == "junit" {
		return ci.WriteJUnit(w, s.Runs()...)
	}
	return s.outcome().Write(w, format)
}
