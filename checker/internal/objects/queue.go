package objects

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// queued is what happened to one value of a queue.
type queued struct {
	in, out []*history.Op // each time it was put in, or may have been; each time it came out
}

// judgeQueue judges what goes into a queue and comes out of it, as Jepsen's total-queue does: nothing comes out that wasn't
// put in, nothing comes out twice, and once the queue was drained, nothing that was put in before is missing. The order is
// not judged: many queues promise none.
func judgeQueue(_ context.Context, f *check.Findings, name string, ops []*history.Op) {
	values := map[string]*queued{}
	of := func(value string) *queued {
		if values[value] == nil {
			values[value] = &queued{}
		}
		return values[value]
	}
	var drained *history.Op // the last drain
	untold := 0             // dequeues that may have taken something
	for _, op := range ops {
		what, value := applied(op)
		switch ok := op.Result.Outcome == history.OK; {
		case what == "enqueue":
			of(value).in = append(of(value).in, op)
		case !ok:
			untold++
			if what == "drain" {
				untold = len(f.History.Ops)
			}
		default:
			for _, kv := range op.Result.KVs {
				of(kv.Value).out = append(of(kv.Value).out, op)
			}
			if what == "drain" && (drained == nil || op.Call > drained.Call) {
				drained = op
			}
		}
	}
	var lost []*history.Op
	for _, value := range verdict.SortedKeys(values) {
		lost = append(lost, values[value].judge(f, name, value, drained)...)
	}
	if len(lost) > untold {
		f.Fail(verdict.OfOps(broken.Lost, drained.ID, lost[0].ID), fmt.Sprintf("%s of %s never got dequeued, although op %d drained the queue; the first was enqueued by op %d",
			verdict.Count(len(lost), "value"), name, drained.ID, lost[0].ID),
			[]history.Op{*lost[0], *drained})
	}
}

// judge matches what came out with what was put in, and returns the additions that should have come out and didn't. The
// n-th to return of those that came out needs n additions that were called before.
func (q *queued) judge(f *check.Findings, name, value string, drained *history.Op) (lost []*history.Op) {
	slices.SortStableFunc(q.out, func(a, b *history.Op) int { return int(min(max(a.Return-b.Return, -1), 1)) })
	for n, out := range q.out {
		switch {
		case len(q.in) == 0:
			f.Fail(verdict.OfOps(broken.Unexpected, out.ID), fmt.Sprintf("op %d dequeued %s from %s, but it was never enqueued",
				out.ID, value, name), []history.Op{*out})
			return nil
		case n >= len(q.in):
			f.Fail(verdict.OfOps(broken.Duplicated, out.ID), fmt.Sprintf("op %d dequeued %s from %s, but it had already been dequeued",
				out.ID, value, name), []history.Op{*q.out[n-1], *out})
			return nil
		case q.in[n].Call > out.Return: // operations come in the order of their calls
			found := verdict.OfOps(broken.Early, out.ID, q.in[n].ID)
			found.Complete([]history.Op{*out}) // it was wrong before the value was even enqueued
			f.Fail(found, fmt.Sprintf("op %d dequeued %s from %s before op %d enqueued it",
				out.ID, value, name, q.in[n].ID), []history.Op{*q.in[n], *out})
			return nil
		}
	}
	if drained == nil {
		return nil
	}
	var certain []*history.Op // in the queue before the drain began
	for _, in := range q.in {
		if in.Result.Outcome == history.OK && in.Return < drained.Call {
			certain = append(certain, in)
		}
	}
	return certain[min(len(q.out), len(certain)):]
}

// judgeWatchLogs judges what watchers saw of one key's values: each log is a part of one order without gaps, which holds
// nothing that was never written, and agrees with the times of the writes.
func judgeWatchLogs(_ context.Context, f *check.Findings, name string, ops []*history.Op) {
	logs := map[history.Process][]string{}
	shown := map[history.Process]*history.Op{}
	var longest history.Process
	for _, op := range ops {
		if op.Result.Outcome != history.OK {
			continue
		}
		for _, kv := range op.Result.KVs {
			logs[op.Process] = append(logs[op.Process], kv.Value)
		}
		if shown[op.Process] = op; len(logs[op.Process]) >= len(logs[longest]) {
			longest = op.Process
		}
	}
	order := logs[longest]
	writes, unique := writesOf(f.History, name[len("watch/"):])
	if shown[longest] == nil || !unique {
		f.Doubt("never-read", "%s can't be checked: no watch got a response, or some value was written twice", name)
		return
	}
	place := map[string]int{}
	var latest *history.Op // the last called of the writes so far
	for i, value := range order {
		write := writes[value]
		if before, again := place[value]; again || write == nil {
			why := fmt.Sprintf("client %d saw %s, which was never written", longest, value)
			if again {
				why = fmt.Sprintf("client %d saw %s at positions %d and %d, but it was written only once", longest, value, before, i)
			}
			f.Fail(verdict.Of(broken.Unexpected), why, []history.Op{*shown[longest]})
			return
		}
		place[value] = i
		if latest != nil && write.Result.Outcome == history.OK && write.Return < latest.Call {
			f.Fail(verdict.Of(broken.OutOfOrder), fmt.Sprintf("client %d saw %s after %s, which was written later",
				longest, value, latest.Request.Value), []history.Op{*write, *latest, *shown[longest]})
			return
		}
		if latest == nil || write.Call > latest.Call {
			latest = write
		}
	}
	skipped(f, order, place, writes, shown[longest])
	for _, process := range slices.Sorted(maps.Keys(logs)) {
		last := -1
		for i, value := range logs[process] {
			at, known := place[value]
			if last >= 0 && (!known && last < len(order)-1 || known && at != last+1) {
				f.Fail(verdict.Of(broken.Diverged), fmt.Sprintf("client %d saw %s right after %s, but client %d did not", process, value, logs[process][i-1], longest),
					[]history.Op{*shown[process], *shown[longest]})
				return
			}
			if last = -1; known {
				last = at
			}
		}
	}
}

// skipped finds an acknowledged write that the log lacks although it shows one that was called later, and one before.
func skipped(f *check.Findings, order []string, place map[string]int, writes map[string]*history.Op, shown *history.Op) {
	if len(order) == 0 {
		return
	}
	first := writes[order[0]]
	last := writes[slices.MaxFunc(order, func(a, b string) int { return cmp.Compare(writes[a].Call, writes[b].Call) })]
	for _, value := range verdict.SortedKeys(writes) {
		w := writes[value]
		if _, ok := place[value]; !ok && w.Result.Outcome == history.OK && w.Return < last.Call && w.Call > verdict.Over(first) {
			f.Fail(verdict.Of(broken.Skipped), fmt.Sprintf("client %d saw %s and %s, but not %s, which was written between them",
				shown.Process, order[0], last.Request.Value, value),
				[]history.Op{*first, *w, *last, *shown})
			return
		}
	}
}

// writesOf are the writes of a key that may have taken effect, by value; unique if no value was written twice.
func writesOf(h *history.History, key string) (writes map[string]*history.Op, unique bool) {
	writes, unique = map[string]*history.Op{}, true
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.Request.Kind == history.Put && op.Request.Key == key && op.Result.Outcome != history.Fail {
			unique = unique && writes[op.Request.Value] == nil
			writes[op.Request.Value] = op
		}
	}
	return writes, unique
}
