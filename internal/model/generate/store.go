package generate

import (
	"math/rand/v2"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// storeMutations are wrong answers about several keys, past revisions and compactions.
var storeMutations = []Mutation{
	{"resurrected", "a read sees a value after its delete was acknowledged", storeBase, linear,
		two(func(del, r *history.Op) bool {
			return removal(del) && is(r, history.Get) && sameKey(del, r) && before(del, r) && show(r, del.Result.Prev[0])
		})},
	{"range-misses-a-key", "a range omits a key that exists", storeBase, linear,
		one(func(r *history.Op) bool { return wholeRange(r) && show(r, r.Result.KVs[1:]...) })},
	{"range-shows-a-deleted-key", "a range returns a key that was deleted", storeBase, linear, two(rangeShowsDeleted)},
	{"range-mixes-two-states", "a range returns one key as it was before", storeBase, linear,
		two(func(w, r *history.Op) bool { return wholeRange(r) && undo(w, r.Result.KVs) })},
	{"range-of-an-old-state", "a range returns a consistent but stale snapshot", storeBase, linear, rangeOld},
	{"count-off", "a range counts one key too many", storeBase, linear,
		one(func(r *history.Op) bool {
			return is(r, history.Range) && r.Result.Count > 0 && set(&r.Result.Count, r.Result.Count+1)
		})},
	{"more-off", "a range wrongly reports more keys", storeBase, linear,
		one(func(r *history.Op) bool { return wholeRange(r) && set(&r.Result.More, true) })},
	{"past-read-wrong", "a read of a past revision returns a later state", storeBase, linear,
		two(func(w, r *history.Op) bool {
			return write(w) && is(r, history.Range) && before(w, r) && r.Request.Revision != 0 && r.Request.Revision < revisionOf(w) &&
				!r.Request.KeysOnly && len(r.Result.KVs) > 0 && r.Result.KVs[0].Key == w.Request.Key &&
				set(&r.Result.KVs[0].Value, w.Request.Value) && set(&r.Result.KVs[0].Mod, revisionOf(w))
		})},
	{"compare-flipped", "a transaction executes the wrong branch", storeBase, linear,
		one(func(txn *history.Op) bool {
			then := txn.Request.Then
			return is(txn, history.Txn) && !txn.Result.Succeeded && len(then) == len(txn.Request.Else) &&
				!slices.ContainsFunc(then, func(r history.Request) bool { return r.Kind != history.Get }) && set(&txn.Result.Succeeded, true)
		})},
	{"transaction-half-read", "a transaction reads one key as it was before", storeBase, linear,
		two(func(w, txn *history.Op) bool {
			return is(txn, history.Txn) && !txn.Result.Succeeded && len(txn.Result.Responses) > 1 &&
				slices.ContainsFunc(txn.Result.Responses, func(res history.Result) bool { return undo(w, res.KVs) })
		})},
	{"transaction-half-applied", "a read after a transaction finds one of its writes missing", storeBase, linear, two(txnHalfApplied)},
	{"delete-counted-wrong", "a delete that removed a key says that there was none", certainBase, revisions,
		one(func(del *history.Op) bool {
			return removal(del) && set(&del.Result.Deleted, 0) && set(&del.Result.Prev, nil)
		})},
	{"replaced-another", "a put says that it replaced an older value than it did", storeBase, linear,
		two(func(older, w *history.Op) bool { return is(w, history.Put) && undo(older, w.Result.Prev) })},
	{"compacted-and-answered", "a read of a compacted revision succeeds", compactBase, linear,
		two(func(c, r *history.Op) bool {
			return is(c, history.Compact) && c.Request.Revision > 1 && r.Request.Kind == history.Range && r.Result.Error == history.RevisionCompacted && before(c, r) &&
				set(&r.Request.Revision, 1) && // at which the store was empty
				set(&r.Result, history.Result{Outcome: history.OK, Header: history.Header{Revision: revisionOf(c)}})
		})},
	{"refused-as-compacted", "a revision is rejected as compacted that was never compacted", compactBase, linear, refusedAsCompacted},
}

// removal reports whether an operation is a delete of one key that was there.
func removal(op *history.Op) bool {
	return is(op, history.Delete) && op.Request.End == "" && len(op.Result.Prev) == 1
}

// wholeRange reports whether an operation is a range that showed all of at least one key of the present state.
func wholeRange(op *history.Op) bool {
	r := &op.Request
	return is(op, history.Range) && r.Revision == 0 && !r.KeysOnly && !r.CountOnly && r.Limit == 0 && !r.Serializable && len(op.Result.KVs) > 0
}

// undo replaces what a write left by what it had replaced, if it is among the pairs.
func undo(w *history.Op, kvs []history.KV) bool {
	i := slices.IndexFunc(kvs, func(kv history.KV) bool { return kv.Key == w.Request.Key && kv.Mod == revisionOf(w) })
	return i >= 0 && overwrite(w) && set(&kvs[i], w.Result.Prev[0])
}

func rangeShowsDeleted(del, r *history.Op) bool {
	if !removal(del) || !wholeRange(r) || !before(del, r) || !r.Request.Covers(del.Request.Key) {
		return false
	}
	gone := del.Result.Prev[0]
	_, byKey := history.Options{}.Order()
	at, there := slices.BinarySearchFunc(r.Result.KVs, gone, byKey)
	return !there && show(r, slices.Insert(r.Result.KVs, at, gone)...)
}

// rangeOld has a range answer what an earlier one answered before a write in it.
func rangeOld(h *history.History, rng *rand.Rand) bool {
	return two(func(early, late *history.Op) bool {
		return wholeRange(early) && wholeRange(late) && sameKey(early, late) && early.Request.End == late.Request.End && before(early, late) &&
			some(rng, h.Ops, func(w *history.Op) bool {
				return write(w) && revisionOf(early) < revisionOf(w) && before(w, late) && late.Request.Covers(w.Request.Key)
			}) && set(&late.Result, early.Result)
	})(h, rng)
}

// txnHalfApplied has a read after a transaction find what one of its puts had replaced.
func txnHalfApplied(txn, r *history.Op) bool {
	if !is(txn, history.Txn) || !txn.Result.Succeeded || len(txn.Request.Then) < 2 || !read(r) || !before(txn, r) || r.Result.KVs[0].Mod != revisionOf(txn) {
		return false
	}
	i := slices.IndexFunc(txn.Request.Then, func(sub history.Request) bool { return sub.Key == r.Request.Key })
	return i >= 0 && len(txn.Result.Responses[i].Prev) == 1 && show(r, txn.Result.Responses[i].Prev[0])
}

// refusedAsCompacted has a range of the past refused that no compaction asked for by then can have reached.
func refusedAsCompacted(h *history.History, rng *rand.Rand) bool {
	return some(rng, h.Ops, func(r *history.Op) bool {
		return is(r, history.Range) && r.Request.Revision != 0 && !some(rng, h.Ops, func(c *history.Op) bool {
			return c.Request.Kind == history.Compact && c.Result.Outcome != history.Fail && c.Request.Revision > r.Request.Revision && c.Call <= r.Return
		}) && set(&r.Result, history.Result{Outcome: history.Fail, Error: "compacted"})
	})
}
