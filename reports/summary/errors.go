package summary

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// ErrorLine says how often, where, and when the load's operations ended with one class of error. Times are in seconds since the load's start.
type ErrorLine struct {
	Class   string           `json:"class"`
	Count   int64            `json:"count"`
	Unknown int64            `json:"unknown"` // of Count: they may have taken effect
	Nodes   []history.NodeID `json:"nodes,omitempty"`
	From    float64          `json:"from"`  // when the first of them was sent
	Until   float64          `json:"until"` // when the last one ended
}

// errorTally follows the errors of the load's operations, by class.
type errorTally map[string]*errorCount

type errorCount struct {
	ErrorLine
	span Span
}

func (t errorTally) add(op *history.Op) {
	if op.Result.Outcome == history.OK {
		return
	}
	class := cmp.Or(op.Result.Error, "no reason given")
	e := t[class]
	if e == nil {
		e = &errorCount{ErrorLine{Class: verdict.ClipLine(class, 100)}, Span{op.Call, op.Call}}
		t[class] = e
	}
	e.Count++
	e.span = Span{min(e.span.From, op.Call), max(e.span.To, op.Return)}
	if op.Result.Outcome == history.Unknown {
		e.Unknown++
	}
	if node := op.Answerer(); node != "" {
		e.Nodes = distinct.Append(e.Nodes, node)
	}
}

// errorLines returns the errors that error_rate counts, the most common first. They include operations that never got a client.
func (s *Summary) errorLines(t errorTally) (all []ErrorLine) {
	for _, e := range t {
		all = append(all, s.errorLine(e))
	}
	unsent := ErrorLine{Class: "still waiting for a client", From: s.Latency.Length.Seconds(), Until: s.Latency.Length.Seconds()}
	s.Latency.EachUnsent(latency.Filter{}, func(second int, waited time.Duration, count int64) {
		if waited > 0 {
			unsent.Count, unsent.From = unsent.Count+count, min(unsent.From, float64(second))
		}
	})
	if unsent.Count > 0 {
		all = append(all, unsent)
	}
	slices.SortFunc(all, func(a, b ErrorLine) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Class, b.Class), cmp.Compare(a.From, b.From))
	})
	return all
}

func (s *Summary) errorLine(e *errorCount) ErrorLine {
	line := e.ErrorLine
	line.Nodes, line.From, line.Until = sortedNodes(e.Nodes), s.Since(e.span.From).Seconds(), s.Since(e.span.To).Seconds()
	return line
}
