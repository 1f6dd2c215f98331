package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// byClocks takes back what only differences between clocks explain, if load generators on several machines recorded the history.
//
// A check that passed needs no second look: the times of one generator are right among themselves, and no key has operations of two. Any other
// result is only believed if the check comes to it again in the view of some generator, where the times of all others are uncertain.
func byClocks(ctx context.Context, h *history.History, checkers []Checker, results []Result, lim Limits) {
	for i, r := range results {
		if !dependsOnClocks(r) {
			continue
		}
		var worst Result
		for generator := 1; generator <= h.Meta.Generators; generator++ {
			again := judge(ctx, checkers[i], viewOf(h, generator), lim.Sharing())
			if generator == 1 || badness[again.Verdict] > badness[worst.Verdict] {
				worst = again
			}
		}
		if worst.Verdict == Pass {
			why := fmt.Sprintf("the anomaly is explained by the clocks of the load generators' machines, which differ by up to %v", h.Meta.ClockError)
			worst.Details = verdict.Clip(append([]string{why}, worst.Details...))
			excuse.Find(excuse.GeneratorClocks).Count(&worst, max(1, len(r.Counterexample)))
		}
		for _, c := range worst.Counterexample {
			asRecorded(h, c.Ops)
		}
		results[i] = worst
	}
}

func dependsOnClocks(r Result) bool {
	return r.Verdict != Pass && r.Verdict != Skipped && !verdict.OfMembers(r.Checker) && r.Bug == ""
}

// badness orders verdicts.
var badness = map[Verdict]int{Skipped: 0, Pass: 1, Unknown: 2, Fail: 3}

// viewOf is the history with times that are right for one generator: everything that others did may have begun earlier and ended later. So
// operations of one client may overlap in a view, but they stay in order.
func viewOf(h *history.History, generator int) *history.History {
	view := *h
	view.Ops = slices.Clone(h.Ops)
	by := 2 * h.Meta.ClockError // both may be wrong
	for i := range view.Ops {
		if op := &view.Ops[i]; int(op.Process)%(h.Meta.Generators+1) != generator {
			op.Call, op.Return = max(0, op.Call-by), op.Return+by
		}
	}
	slices.SortStableFunc(view.Ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	view.Watches = slices.Clone(h.Watches)
	for i := range view.Watches {
		w := &view.Watches[i]
		w.Responses = slices.Clone(w.Responses)
		for j := range w.Responses {
			w.Responses[j].At += by
			w.Closed = max(w.Closed, w.Responses[j].At)
		}
	}
	return &view
}

// asRecorded gives operations of a view their recorded times again.
func asRecorded(h *history.History, ops []history.Op) {
	places := map[int]int{}
	for i, op := range ops {
		places[op.ID] = i
	}
	for i := range h.Ops {
		if at, is := places[h.Ops[i].ID]; is {
			ops[at].Call, ops[at].Return = h.Ops[i].Call, h.Ops[i].Return
		}
	}
}
