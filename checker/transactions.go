package checker

import (
	"context"
	"fmt"

	"github.com/whitewater-kv/whitewater/checker/txn"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// transactions judges list-append and register transactions by their dependency graph, as package txn says,
// without looking at revisions: a second opinion for a store that has them.
type transactions struct{}

func followTransactions(*window) follower { return &transactions{} }

// step does nothing. A cycle can span the whole history, so the graph is made afterwards, when its memory can't stop other checks.
func (*transactions) step(context.Context, *window) {}

func (*transactions) result(ctx context.Context, w *window) Result {
	f := w.findings()
	nothing := fmt.Sprintf("no transaction on keys that begin with %q or %q", txn.Lists, txn.Registers)
	if !w.rules.Names(txn.Lists, txn.Registers) {
		return f.done(0, "", nothing)
	}
	r, err := txn.CheckStream(ctx, w.stream, w.lim.Timeout)
	if err != nil {
		return unread(ctx, w, err)
	}
	for _, a := range r.Anomalies {
		var ops []history.Op
		for _, i := range a.Ops {
			ops = append(ops, w.opAt(i))
		}
		if c := f.fail(a.Name, a.Why, ops, a.Steps...); c != nil && a.SVG != nil {
			c.Files = map[string][]byte{"cycle.svg": a.SVG}
		}
	}
	for _, name := range verdict.SortedKeys(r.Counts) {
		if n := r.Counts[name]; n > txn.PerName {
			f.failures += n - txn.PerName
			f.note("%s: %d in all", name, n)
		}
	}
	for _, why := range r.Limits {
		f.doubt("%s", why)
	}
	if f.failures > 0 {
		f.note("the strongest isolation level that still holds: %s", r.Level)
	}
	res := f.done(r.Txns, fmt.Sprintf("%s on %s: no cycle among %d dependencies", verdict.Count(r.Txns, "transaction"), verdict.Count(r.Keys, "key"), r.Edges), nothing)
	res.Keys = r.Keys
	return res
}
