package checker

import (
	"context"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// doubtTies keeps a history that another program has recorded from passing as linearizable only because of its clock. Operations whose
// times touch count as concurrent, although one process sends them one after the other. h must be arranged.
func doubtTies(ctx context.Context, h *history.History, results []Result, lim Limits) {
	at := slices.IndexFunc(results, func(r Result) bool { return r.Checker == "linearizable" && r.Verdict == Pass })
	if at < 0 || h.Meta.Run != "" {
		return
	}
	r := &results[at]
	if len(h.Ops) > 1 && !slices.ContainsFunc(h.Ops, func(op history.Op) bool { return op.Return != 0 }) {
		r.Verdict, r.Why = Unknown, "no operation has times; set Call and Return"
		return
	}
	apart := withoutTies(h)
	if apart == nil {
		return
	}
	again, _ := JudgeFrom(ctx, arranged(apart).Stream(), []string{r.Checker}, lim, nil) // nothing can go wrong in reading memory
	if len(again) == 0 || again[0].Verdict != Pass {
		r.Verdict, r.Why = Unknown, "the history is only linearizable if operations whose times touch are concurrent; use a finer clock"
	}
}

// withoutTies returns a copy of the operations on a finer clock, in which each begins after the previous one of its process has returned.
// It returns nil if they all do that already.
func withoutTies(h *history.History) *history.History {
	ticks := make([]time.Duration, len(h.Ops)) // by which each call moves
	previous := map[history.Process]int{}      // by process
	for i, op := range h.Ops {
		if p, has := previous[op.Process]; has && h.Ops[p].Return == op.Call {
			ticks[i] = 1
			if h.Ops[p].Call == op.Call {
				ticks[i] += ticks[p]
			}
		}
		previous[op.Process] = i
	}
	scale := slices.Max(append(ticks, 0)) + 1
	if scale == 1 {
		return nil
	}
	apart := &history.History{Meta: h.Meta, Ops: slices.Clone(h.Ops)}
	for i := range apart.Ops {
		op := &apart.Ops[i]
		op.Call = op.Call*scale + ticks[i]
		op.Return = max(op.Return*scale, op.Call)
	}
	return apart
}
