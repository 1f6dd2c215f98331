package keys

import (
	"context"
	"fmt"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/txn"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// transactions judges list-append and register transactions by their dependency graph, as package txn says,
// without looking at revisions: a second opinion for a store that has them.
type transactions struct{}

// Transactions starts the check "transactions".
func Transactions(*check.Window) check.Follower { return &transactions{} }

// Step does nothing. A cycle can span the whole history, so the graph is made afterwards, when its memory can't stop other checks.
func (*transactions) Step(context.Context, *check.Window) {}

func (*transactions) Result(ctx context.Context, w *check.Window) verdict.Result {
	f := w.Findings("transactions")
	if w.History.Meta.Listed() {
		return f.Done(0, "", check.NeedsWorkload)
	}
	nothing := fmt.Sprintf("no transaction on keys that begin with %q or %q", txn.Lists, txn.Registers)
	if !w.Rules.Names(txn.Lists, txn.PlainLists, txn.Registers) {
		return f.Done(0, "", nothing)
	}
	r, err := txn.CheckStream(ctx, w.Stream, w.Limits.Timeout)
	if err != nil {
		return check.Unread(ctx, w, err)
	}
	for _, a := range r.Anomalies {
		var ops []history.Op
		for _, i := range a.Ops {
			ops = append(ops, w.OpAt(i))
		}
		if c := f.Fail(verdict.Of(a.Name), a.Why, ops, a.Steps...); c != nil && a.SVG != nil {
			c.Files = map[string][]byte{"cycle.svg": a.SVG}
		}
	}
	for _, name := range verdict.SortedKeys(r.Counts) {
		if n := r.Counts[name]; n > txn.PerName {
			f.Failures += n - txn.PerName
			f.Note("%s: %d in all", name, n)
		}
	}
	for _, why := range r.Limits {
		f.Doubt("limit", "%s", why)
	}
	if f.Failures > 0 {
		f.Note("the strongest isolation level that still holds: %s", r.Level)
	}
	res := f.Done(r.Txns, fmt.Sprintf("%s on %s: no cycle among %d dependencies", verdict.Count(r.Txns, "transaction"), verdict.Count(r.Keys, "key"), r.Edges), nothing)
	res.Keys = r.Keys
	return res
}
