package generate

import (
	"math/rand/v2"

	"github.com/whitewater-kv/whitewater/history"
)

var linear, lost = []string{"linearizable"}, []string{"durable", "linearizable"}

// registerMutations are wrong answers about single keys.
var registerMutations = []Mutation{
	{"stale-read", "a read returns a value, and its revision, that was overwritten before the read began", registerBase, linear,
		two(func(w, r *history.Op) bool {
			return outdated(w, r) && set(&r.Result.Header.Revision, revisionOf(w)-1) && show(r, w.Result.Prev[0])
		})},
	{"stale-value", "a read returns an overwritten value at a fresh revision", registerBase, linear,
		two(func(w, r *history.Op) bool { return outdated(w, r) && show(r, w.Result.Prev[0]) })},
	{"not-found", "a read misses a key that exists", registerBase, linear, two(notFound)},
	{"phantom-value", "a read returns what was never written", registerBase, linear,
		one(func(r *history.Op) bool { return read(r) && set(&r.Result.KVs[0].Value, "nobody's") })},
	{"dirty-read", "a write that was seen is reported as failed afterwards", registerBase, linear,
		two(func(w, r *history.Op) bool {
			return saw(r, w) && set(&w.Result, history.Result{Outcome: history.Fail, Error: "refused"})
		})},
	{"read-from-the-future", "a read sees a value before its write was called", registerBase, linear,
		two(func(w, r *history.Op) bool {
			return write(w) && read(r) && sameKey(w, r) && before(r, w) && set(&r.Result.Header.Revision, revisionOf(w)) &&
				show(r, history.KV{Key: w.Request.Key, Value: w.Request.Value, Mod: revisionOf(w)})
		})},
	{"write-after-it-was-seen", "a write is called only after its value was seen", registerBase, linear,
		two(func(w, r *history.Op) bool {
			return saw(r, w) && before(w, r) && swap(&w.Request, &r.Request) && swap(&w.Result, &r.Result)
		})},
	{"lost-write", "the last acknowledged write of a key is gone at the end", registerBase, lost, func(h *history.History, rng *rand.Rand) bool {
		return some(rng, h.Ops, func(w *history.Op) bool {
			found := false
			for i := range h.Ops {
				if final := &h.Ops[i]; lasted(w, final) {
					found = show(final, w.Result.Prev[0])
				}
			}
			return found
		})
	}},
	{"lost-on-one-member", "one member has lost a key's last write", registerBase, lost,
		two(func(w, final *history.Op) bool { return lasted(w, final) && show(final, w.Result.Prev[0]) })},
	{"member-empty-at-the-end", "one member does not know a key at the end", registerBase, lost,
		two(func(w, final *history.Op) bool { return lasted(w, final) && show(final) })},
	{"cas-lost-though-equal", "a successful compare-and-swap is reported as failed", registerBase, linear,
		one(func(op *history.Op) bool {
			return is(op, history.CAS) && op.Result.Succeeded && set(&op.Result.Succeeded, false) && swap(&op.Result.KVs, &op.Result.Prev)
		})},
	{"cas-won-over-another", "a compare-and-swap succeeds although the value doesn't match", registerBase, linear,
		one(func(op *history.Op) bool {
			return is(op, history.CAS) && len(op.Result.KVs) > 0 && set(&op.Result.Succeeded, true) && swap(&op.Result.KVs, &op.Result.Prev)
		})},
	{"lost-update", "two compare-and-swaps both replace the same value", registerBase, linear,
		two(func(won, lost *history.Op) bool {
			return is(won, history.CAS) && is(lost, history.CAS) && sameKey(won, lost) && won.Result.Succeeded && !lost.Result.Succeeded &&
				set(&lost.Request.Expect, won.Request.Expect) && set(&lost.Result.Succeeded, true) && set(&lost.Result.KVs, nil) &&
				set(&lost.Result.Prev, won.Result.Prev)
		})},
	{"unknown-twice", "a write of unknown outcome takes effect again after it was overwritten", registerBase, linear, unknownTwice},
	{"swapped-reads", "two reads of a key, one after the other, return values in the wrong order", registerBase, linear,
		two(func(a, b *history.Op) bool {
			return read(a) && read(b) && sameKey(a, b) && before(a, b) && a.Result.KVs[0].Value != b.Result.KVs[0].Value && swap(&a.Result, &b.Result)
		})},
	{"stale-read-without-revisions", "a store without revisions returns an overwritten value", plainBase, linear, stalePlain},
	{"not-found-without-revisions", "a store without revisions misses a key that exists", plainBase, linear, two(notFound)},
}

// outdated reports whether a write had replaced what it says before a read of something else was called.
func outdated(w, r *history.Op) bool {
	return overwrite(w) && read(r) && sameKey(w, r) && before(w, r) && w.Result.Prev[0].Value != r.Result.KVs[0].Value
}

func notFound(w, r *history.Op) bool {
	return write(w) && read(r) && sameKey(w, r) && before(w, r) && show(r)
}

// saw reports whether a read shows a write's value.
func saw(r, w *history.Op) bool {
	return write(w) && read(r) && sameKey(r, w) && r.Result.KVs[0].Value == w.Request.Value
}

// lasted reports whether a final read shows a write's value, which had replaced another.
func lasted(w, final *history.Op) bool {
	return overwrite(w) && final.Stage == history.Final && saw(final, w)
}

func unknownTwice(h *history.History, rng *rand.Rand) bool {
	return two(func(over, again *history.Op) bool {
		return overwrite(over) && read(again) && sameKey(over, again) && before(over, again) && some(rng, h.Ops, func(op *history.Op) bool {
			return op.Result.Outcome == history.Unknown && op.Request.Kind == history.Put && sameKey(over, op) && over.Result.Prev[0].Value == op.Request.Value
		}) && show(again, over.Result.Prev[0])
	})(h, rng)
}

// stalePlain answers the value of an acknowledged write after another had come and gone.
func stalePlain(h *history.History, rng *rand.Rand) bool {
	return two(func(old, r *history.Op) bool {
		return is(old, history.Put) && read(r) && sameKey(old, r) && before(old, r) && some(rng, h.Ops, func(newer *history.Op) bool {
			return is(newer, history.Put) && sameKey(old, newer) && before(old, newer) && before(newer, r)
		}) && show(r, history.KV{Key: old.Request.Key, Value: old.Request.Value})
	})(h, rng)
}
