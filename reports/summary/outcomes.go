package summary

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/optext"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Outcome is how often an operation of the load ended in one way, with the first and the last that did.
type Outcome struct {
	Op          string
	Outcome     history.Outcome
	Class       string // the error's
	Count       int64
	First, Last string
}

// OutcomeWord is an outcome's word in reports, Jepsen's: ok, fail, info.
func OutcomeWord(o history.Outcome) string {
	switch o {
	case history.OK:
		return "ok"
	case history.Fail:
		return "fail"
	}
	return "info"
}

// outcomeTally counts how the operations of the load ended.
type outcomeTally struct {
	rows map[outcomeKey]*outcomeRow
	last *outcomeRow
}

type outcomeKey struct {
	kind    history.Kind
	outcome history.Outcome
	class   string
}

type outcomeRow struct {
	outcomeKey
	count       int64
	first, last *history.Op
}

func (t *outcomeTally) add(op *history.Op) {
	k := outcomeKey{op.Request.Kind, op.Result.Outcome, op.Result.Error}
	if t.last == nil || t.last.outcomeKey != k {
		if t.last = t.rows[k]; t.last == nil {
			t.last = &outcomeRow{outcomeKey: k, first: op}
			t.rows[k] = t.last
		}
	}
	t.last.count++
	t.last.last = op
}

func (s *Summary) outcomes(t *outcomeTally) []Outcome {
	out := make([]Outcome, 0, len(t.rows))
	for _, row := range t.rows {
		out = append(out, Outcome{
			Op: latency.OpName(row.kind), Outcome: row.outcome, Class: row.class, Count: row.count,
			First: verdict.ClipLine(s.Line(*row.first), 160), Last: verdict.ClipLine(s.Line(*row.last), 160),
		})
	}
	rank := map[history.Outcome]int{history.OK: 0, history.Fail: 1, history.Unknown: 2}
	slices.SortFunc(out, func(a, b Outcome) int {
		return cmp.Or(cmp.Compare(a.Op, b.Op), cmp.Compare(rank[a.Outcome], rank[b.Outcome]), cmp.Compare(b.Count, a.Count),
			cmp.Compare(a.Class, b.Class))
	})
	return out
}

// Line is an operation in a line of text: which, when, since the load's start, who, where, what.
func (s *Summary) Line(op history.Op) string {
	asked, told := optext.Say(op)
	return s.line(op, asked, told)
}

// LineOf is Line for an operation of a counterexample: the one that it is about has a mark.
func (s *Summary) LineOf(c Counterexample, op history.Op) string {
	asked, told := c.Say(op)
	line := s.line(op, asked, told)
	if c.Accused(op) {
		line += "  ✗"
	}
	return line
}

func (s *Summary) line(op history.Op, asked, told string) string {
	when := s.Span(op.Call, op.Return)
	if when != "" {
		when += "  "
	}
	return fmt.Sprintf("op %d  %sclient %d  %s  %s → %s", op.ID, when, op.Process, verdict.ClipLine(string(op.Answerer()), 60), verdict.ClipLine(asked, 120), verdict.ClipLine(told, 120))
}

// Clock names the moment from which all times count, in checkers' sentences too.
func (s *Summary) Clock() string {
	if s.Latency.Untimed {
		return "The history has no timestamps: operations are listed in the order in which they were called"
	}
	if s.Latency.Start == 0 {
		return "Times count from the start of the run"
	}
	return "Times count from the start of the load, negative before it"
}
