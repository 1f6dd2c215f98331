package summary

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// errorTally follows the errors of the load's requests, by class.
type errorTally map[string]*errorCount

// errorCount says how often, where, and when requests ended with one class of error.
type errorCount struct {
	Span    // from sending the first of them until the last error
	class   string
	count   int64
	unknown bool // it has left an outcome unknown
	nodes   []history.NodeID
}

func (t errorTally) add(op *history.Op) {
	class := op.Result.Error
	if op.Result.Outcome == history.OK || class == "" || history.NotSent(class) {
		return
	}
	e := t[class]
	if e == nil {
		e = &errorCount{Span: Span{op.Call, op.Call}, class: class}
		t[class] = e
	}
	e.count++
	e.From, e.To = min(e.From, op.Call), max(e.To, op.Return)
	e.unknown = e.unknown || op.Result.Outcome == history.Unknown
	if node := op.Answerer(); node != "" && !slices.Contains(e.nodes, node) {
		e.nodes = append(e.nodes, node)
	}
}

// errorParts describes the most common error. It ignores refusals in a run without faults, which are reported elsewhere.
func (s *Summary) errorParts() []string {
	all := slices.DeleteFunc(slices.Collect(maps.Values(s.errors)), func(e *errorCount) bool { return !e.unknown && len(s.Faults) == 0 })
	if len(all) == 0 {
		return nil
	}
	e := slices.MaxFunc(all, func(a, b *errorCount) int {
		return cmp.Or(cmp.Compare(a.count, b.count), cmp.Compare(b.class, a.class))
	})
	parts := []string{fmt.Sprintf("most common: %s (%s)", Clip(e.class, 60), claims.Thousands(e.count))}
	if len(e.nodes) > 0 {
		parts = append(parts, fmt.Sprintf("sent to %s", Clip(verdict.NodeList(sortedNodes(e.nodes)), 60)))
	}
	return append(parts, s.fromUntil(e.Span))
}
