package lists

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/stores/listable"
)

// effects checks that two lists of everything only differ in what the calls between them name, and that refused calls change nothing.
type effects struct {
	lists    []*history.Op  // the last one that was judged, and those that later calls may still overlap
	calls    []*history.Op  // that may have taken effect since the first of those began
	open     listable.Names // of earlier calls without an answer, which may still take effect
	wrote    bool           // the load has sent a write that isn't a call, so open has all names
	compared int
}

// noteEffects takes the operations in the order of their calls.
func (l *lists) noteEffects(op *history.Op) {
	e := &l.effects
	switch r := &op.Request; {
	case r.Kind == history.Inspect && r.Value == listable.Everything && op.Result.Outcome == history.OK:
		l.judgeEffects(op.Call)
		e.lists = append(e.lists, op)
	case r.Kind == history.Call:
		l.judgeEffects(op.Call)
		if len(e.lists) == 0 { // the load may never ask for one
			e.forget(op.Call)
		}
		e.calls = append(e.calls, op)
		if op.Result.Outcome == history.Unknown && len(op.Result.Keys) == 0 && l.History.Meta.FinalEnd == 0 { // the run may have ended before its result had its names
			e.open = e.open.With(listable.All)
		}
	case !e.wrote && op.Stage == history.Load && !r.ReadOnly(): // only calls say what they name
		e.open, e.wrote = e.open.With(listable.All), true
	}
}

// forget drops the calls that had returned before a moment.
func (e *effects) forget(before time.Duration) {
	e.calls = slices.DeleteFunc(e.calls, func(call *history.Op) bool {
		if call.Return < before && call.Result.Outcome == history.Unknown {
			e.open = e.open.With(call.Result.Keys)
		}
		return call.Return < before
	})
}

// judgeEffects compares the lists that no call from some moment on can overlap.
func (l *lists) judgeEffects(now time.Duration) {
	e := &l.effects
	for ; len(e.lists) > 1 && max(e.lists[0].Return, e.lists[1].Return) < now; e.lists = e.lists[1:] {
		first, second := e.lists[0], e.lists[1]
		end := max(first.Return, second.Return)
		if e.forget(first.Call); l.during(first.Call, end, history.Removes, history.Replaces, history.Fills, history.Writes) {
			continue
		}
		e.compared++
		between := slices.DeleteFunc(slices.Clone(e.calls), func(call *history.Op) bool { return call.Call > end })
		overlap := second.Call <= first.Return // so either may have seen a fact later
		for _, c := range listable.List(first.Result.Keys).Changes(second.Result.Keys) {
			explains := func(names listable.Names) bool { return names.Explain(c) || overlap && names.Explain(c.Reversed()) }
			naming := slices.DeleteFunc(slices.Clone(between), func(call *history.Op) bool { return !explains(call.Result.Keys) })
			if !explains(e.open) && !slices.ContainsFunc(naming, func(call *history.Op) bool { return call.Result.Outcome != history.Fail }) {
				l.fileChange(c, first, second, naming, between)
				break
			}
		}
	}
}

// fileChange reports a change. refused are the calls that name it.
func (l *lists) fileChange(c listable.Change, first, second *history.Op, refused, between []*history.Op) {
	kind, reason := broken.UnnamedChange, "no request in between names it"
	if len(refused) > 0 {
		kind, reason, between = broken.RefusedChange, fmt.Sprintf("op %d was rejected with %q", refused[0].ID, refused[0].Result.Error), refused
	}
	ops, found := []history.Op{*first, *second}, verdict.OfOps(kind, second.ID, first.ID)
	for _, call := range between[max(0, len(between)-verdict.TableRows):] {
		ops, found.Ops = append(ops, *call), append(found.Ops, call.ID)
	}
	found.Variant, _, _ = strings.Cut(c.Name, " ")
	l.Fail(found, fmt.Sprintf("%+q changed from (%s) in op %d to (%s) in op %d, although %s",
		c.Name, cmp.Or(c.From, "missing"), first.ID, cmp.Or(c.To, "missing"), second.ID, reason), ops)
}
