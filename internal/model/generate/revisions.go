package generate

import "github.com/whitewater-kv/whitewater/history"

var revisions, serializable = []string{"revisions"}, []string{"serializable"}

// revisionMutations are wrong revisions and versions.
var revisionMutations = []Mutation{
	{"revision-used-twice", "two writes are acknowledged as the same revision", registerBase, revisions,
		two(func(a, b *history.Op) bool {
			return write(a) && write(b) && set(&b.Result.Header.Revision, revisionOf(a))
		})},
	{"revisions-swapped", "two writes, one after the other, are acknowledged with each other's revision", registerBase, revisions,
		two(func(a, b *history.Op) bool {
			return write(a) && write(b) && before(a, b) && swap(&a.Result.Header.Revision, &b.Result.Header.Revision)
		})},
	{"revision-goes-back", "a read returns a revision that was already outdated when the read began", registerBase, revisions,
		two(func(a, r *history.Op) bool {
			return read(r) && before(a, r) && r.Result.KVs[0].Mod < revisionOf(a) && set(&r.Result.Header.Revision, revisionOf(a)-1)
		})},
	{"revision-ahead", "a read is served at a later revision, and does not return what was written there", registerBase, revisions,
		two(func(w, r *history.Op) bool {
			return write(w) && read(r) && sameKey(w, r) && revisionOf(r) < revisionOf(w) && set(&r.Result.Header.Revision, revisionOf(w))
		})},
	{"write-at-a-revision-that-was-read", "a write is acknowledged at a revision that had been read before it was called", registerBase, revisions,
		two(func(r, w *history.Op) bool {
			return read(r) && write(w) && before(r, w) && set(&w.Result.Header.Revision, revisionOf(r))
		})},
	{"modified-elsewhere", "a read shows its key changed at a revision that changed another key", registerBase, revisions,
		two(func(w, r *history.Op) bool {
			return write(w) && read(r) && !sameKey(w, r) && revisionOf(r) >= revisionOf(w) && set(&r.Result.KVs[0].Mod, revisionOf(w))
		})},
	{"version-off", "a read shows one version too many", registerBase, revisions,
		one(func(r *history.Op) bool { return read(r) && set(&r.Result.KVs[0].Version, r.Result.KVs[0].Version+1) })},
	{"created-off", "a read shows its key created a revision too late", registerBase, revisions,
		one(func(r *history.Op) bool { return read(r) && set(&r.Result.KVs[0].Create, r.Result.KVs[0].Create+1) })},
	{"modified-in-the-future", "a read shows its key changed after the response's revision", registerBase, revisions,
		one(func(r *history.Op) bool { return read(r) && set(&r.Result.KVs[0].Mod, revisionOf(r)+1) })},
	{"stale-for-its-revision", "a serializable read returns a value that was already overwritten at its revision", staleBase, serializable,
		two(func(w, r *history.Op) bool { return oldRead(r) && undo(w, r.Result.KVs) })},
	{"serializable-goes-back", "a client's serializable reads of one member go back", staleBase, serializable,
		two(func(a, b *history.Op) bool {
			return oldRead(a) && oldRead(b) && a.Process == b.Process && sameKey(a, b) && before(a, b) && revisionOf(a) < revisionOf(b) &&
				swap(&a.Result, &b.Result)
		})},
}

// oldRead reports whether an operation is a serializable get that showed its key.
func oldRead(op *history.Op) bool {
	return is(op, history.Get) && op.Request.Serializable && len(op.Result.KVs) == 1
}

func revisionOf(op *history.Op) int64 { return op.Result.Header.Revision }
