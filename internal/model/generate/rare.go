package generate

import "github.com/whitewater-kv/whitewater/history"

// rareBase has ranges and puts with options that few clients use.
var rareBase = Options{Ops: 300, Clients: 5, Keys: 4, Nodes: 3, Mix: Everything(), Rare: true, Leases: 2, Watches: true, Final: true, Evidence: true}

// rareMutations are options that a store got wrong.
var rareMutations = []Mutation{
	{"sorted-wrong", "a sorted range has two pairs in the wrong order", rareBase, revisions,
		one(func(op *history.Op) bool {
			if !arranged(op) {
				return false
			}
			_, order := op.Request.Options.Order()
			return order(op.Result.KVs[0], op.Result.KVs[1]) != 0 && swap(&op.Result.KVs[0], &op.Result.KVs[1])
		})},
	{"sorted-after-the-limit", "a sorted range takes the first keys, and sorts only those", rareBase, revisions,
		one(func(op *history.Op) bool {
			return arranged(op) && set(&op.Result.KVs, op.Result.KVs[:len(op.Result.KVs)-1]) && set(&op.Result.More, true)
		})},
	{"limit-ignored", "a range returns a pair that was last changed before the revisions that it asked for", rareBase, revisions,
		one(func(op *history.Op) bool {
			return arranged(op) && set(&op.Request.Options.MinMod, op.Result.KVs[0].Mod+1)
		})},
	{"value-not-kept", "a put that keeps the value clears it", rareBase, revisions, two(func(w, r *history.Op) bool {
		return kept(w, r) && w.Request.Kind == history.Append && set(&r.Result.KVs[0].Value, "")
	})},
	{"lease-not-kept", "a put that keeps the lease takes it away", rareBase, revisions, two(func(w, r *history.Op) bool {
		return kept(w, r) && w.Request.Options != nil && r.Result.KVs[0].Lease != 0 && set(&r.Result.KVs[0].Lease, 0)
	})},
}

// arranged reports whether an operation is a range that is sorted and shows several pairs.
func arranged(op *history.Op) bool {
	return op.Result.Outcome == history.OK && op.Request.Options != nil && len(op.Result.KVs) > 1
}

// kept reports whether a read shows what was left by a put that keeps the value or the lease.
func kept(w, r *history.Op) bool {
	return w.Result.Outcome == history.OK && w.Request.KeepsPart() && read(r) && r.Result.KVs[0].Mod == revisionOf(w)
}
