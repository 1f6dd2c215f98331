package compare

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// This file compares what has gone wrong in the runs. No claim outweighs that.

const violations = "violations"

// compareOutcomes adds a row for the violations, and one for each other bad outcome that keeps the comparison from passing.
func (c *Comparison) compareOutcomes() {
	rows := c.compareViolations()
	add := func(name string, kind blame.Kind, base, other blame.Count) {
		listed := slices.ContainsFunc(rows, func(r Row) bool { return r.Metric == name })
		// As in a hunt, such an outcome has to show again before it counts.
		if r := outcomeRow(name, kind, base, other); r.Verdict != "same" && other.Shown > 1 && !listed {
			rows = append(rows, r)
		}
	}
	for _, run := range c.New {
		for _, op := range slices.Sorted(maps.Keys(run.Document.Ops)) {
			fails := func(d summary.Document) bool { return neverSucceeds(d.Ops[op]) }
			add(op+" fails", blame.Doubt, count(c.Base, fails), count(c.New, fails))
		}
		for _, name := range slices.Sorted(maps.Keys(run.Document.Excused)) {
			uses := run.Document.Excused[name]
			asOften := func(d summary.Document) bool { return d.Excused[name] >= uses }
			aThirdAsOften := func(d summary.Document) bool { return 3*d.Excused[name] >= uses }
			add("excuse "+name, blame.Excuse, count(c.Base, aThirdAsOften), count(c.New, asOften))
		}
	}
	unjudged := func(d summary.Document) bool {
		return slices.ContainsFunc(d.Checks, func(check summary.CheckLine) bool { return check.Result == "unknown" })
	}
	add("no verdict", blame.Doubt, count(c.Base, unjudged), count(c.New, unjudged))
	c.Rows = append(rows, c.Rows...)
}

// compareViolations returns one row for all violations, if there are any. It is as bad as the worst kind of them.
func (c *Comparison) compareViolations() []Row {
	violated := func(d summary.Document) bool { return d.ExitCode == summary.ExitViolation }
	all := outcomeRow(violations, blame.Violation, count(c.Base, violated), count(c.New, violated))
	if all.From+all.To == 0 {
		return nil
	}
	for _, run := range c.New {
		title := run.Document.Title
		if !violated(run.Document) || title == "" || all.Verdict == "worse" {
			continue
		}
		alike := func(d summary.Document) bool {
			found := slices.ContainsFunc(d.Checks, func(check summary.CheckLine) bool { return check.Title == title })
			return violated(d) && (found || cmp.Or(d.Title, title) == title) // early releases stored no title
		}
		if kind := outcomeRow(title, blame.Violation, count(c.Base, alike), count(c.New, alike)); kind.Verdict != "same" {
			all.Verdict, all.outcome = kind.Verdict, kind.outcome
		}
	}
	return []Row{all}
}

func count(runs []Run, shows func(summary.Document) bool) (n blame.Count) {
	for _, r := range runs {
		n.Add(shows(r.Document))
	}
	return n
}

func neverSucceeds(n summary.OpLine) bool { return n.OK == 0 && n.Fail+n.Info > 0 }

func outcomeRow(name string, kind blame.Kind, base, other blame.Count) Row {
	facts, none := blame.Facts{Kind: kind, OnBase: base, WithIt: other, Search: other}, math.NaN()
	r := Row{Metric: name, Unit: "runs", From: float64(base.Shown), To: float64(other.Shown), Change: none, Lo: none, Hi: none, P: none}
	r.Base, r.New, r.outcome = []float64{r.From}, []float64{r.To}, fmt.Sprintf("%s (%s)", name, facts.Evidence())
	switch judgment := facts.Judge(); {
	case judgment.Verdict.Guilty():
		r.Verdict = "worse"
	case judgment.Passes:
		r.Verdict = "same"
	default:
		r.Verdict = "undecided"
	}
	return r
}

// outcomes describes the bad outcomes that have a verdict.
func (c *Comparison) outcomes(verdict string) (all []string) {
	for _, r := range c.Rows {
		if r.outcome != "" && r.Verdict == verdict {
			all = append(all, r.outcome)
		}
	}
	return all
}

// broken reports whether the new runs are to blame for a bad outcome.
func (c *Comparison) broken() bool { return len(c.outcomes("worse")) > 0 }

// concludeOutcomes keeps a comparison from passing while a bad outcome is open, or if the runs lack their faults.
func (c *Comparison) concludeOutcomes() {
	if c.Exit == summary.ExitPass && (oftenLackFaults(c.Base) || oftenLackFaults(c.New)) {
		c.Exit, c.Reason = summary.ExitUnknown, "undecided: a planned fault had no effect in many runs"
	}
	if open := c.outcomes("undecided"); len(open) > 0 && c.Exit != summary.ExitClaim {
		c.Exit, c.Reason = summary.ExitUnknown, list(open)+": more runs would show whether that is new"
	}
}

// oftenLackFaults reports whether at least half of the runs are UNKNOWN, and have a fault without effect.
func oftenLackFaults(runs []Run) bool {
	lacking := count(runs, func(d summary.Document) bool {
		return d.ExitCode == summary.ExitUnknown && slices.ContainsFunc(d.Faults, func(f summary.FaultLine) bool { return !f.TookEffect })
	})
	return 2*lacking.Shown >= len(runs)
}
