// Package result builds the blocks of a run's result as data, for the terminal, Markdown, and the HTML report to lay out.
//
// Every result has the same blocks in the same order, and a block is only missing if it has no data. A figure's row and column spell the
// name that claims use, and its value is looked up by that name.
package result

import (
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Result has the blocks that follow the verdict, in their order.
type Result struct {
	Tested     []summary.Scope
	Operations table.Table
	Work       table.Table // that a simulation has counted
	Histogram  Histogram
	Gaps       []summary.Scope
	Faults     table.Table
	Members    table.Table
	Errors     table.Table
	Observed   []summary.Scope
	// Only a full result has these.
	FromSending, MembersByPhase table.Table
}

// Brief returns the default result, whose tables keep their most important rows.
func Brief(s *summary.Summary) Result { return build(s, s.Document(), false) }

// Full returns a result with all that the run has measured.
func Full(s *summary.Summary) Result { return build(s, s.Document(), true) }

// BriefAndFull returns both results, and only computes the run's figures once.
func BriefAndFull(s *summary.Summary) (brief, full Result) {
	document := s.Document()
	return build(s, document, false), build(s, document, true)
}

type builder struct {
	*summary.Summary
	document summary.Document
	full     bool
}

func build(s *summary.Summary, document summary.Document, full bool) Result {
	if NeverBegan(s) {
		return Result{}
	}
	b := &builder{s, document, full}
	r := Result{Tested: b.tested(), Work: Work(s), Faults: b.faults(), Errors: b.errors(), Observed: b.withoutDetails(b.Observed())}
	if s.Timed() {
		r.Operations, r.Histogram, r.Gaps, r.Members = b.operations(), b.histogram(), b.gaps(), b.members()
	}
	if s.Timed() && full {
		r.FromSending, r.MembersByPhase = b.fromSending(), b.membersByPhase()
	}
	return r
}

// NeverBegan reports whether a run ended before there was anything to measure or to check.
func NeverBegan(s *summary.Summary) bool {
	return s.Total == 0 && s.Exit != summary.ExitUnknown && len(s.Skipped()) == len(s.Checks)
}

// limit returns the first number for a brief result, and the second for a full one.
func (b *builder) limit(brief, full int) int {
	if b.full {
		return full
	}
	return brief
}

// figure returns the cell of the figure that a claim with this name would be about.
func (b *builder) figure(name string) table.Cell {
	quantity, known := b.document.Measure(name)
	if !known {
		return table.Cell{Text: table.Missing}
	}
	return table.Cell{Text: quantity.String(), Figure: name}
}
