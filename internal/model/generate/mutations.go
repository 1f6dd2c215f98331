package generate

import (
	"math/rand/v2"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// Mutation is one way of making a valid history violate a promise: what a broken store or a broken member would have
// left behind.
type Mutation struct {
	Name, Doc string
	// Base are the options of a history that has what the mutation needs.
	Base Options
	// Caught are the checkers that must say Fail. Others may notice the damage as well.
	Caught []string
	// Apply breaks the history in place. If it finds nothing to break, it returns false and leaves the history as it was.
	Apply func(*history.History, *rand.Rand) bool
}

// Mutations lists all. Each list is a file of its own.
func Mutations() []Mutation {
	return slices.Concat(registerMutations, storeMutations, rareMutations, revisionMutations, watchMutations, leaseMutations, memberMutations, healthMutations)
}

// The histories that mutations break.
var (
	// registerBase has reads, writes and compare-and-swaps on few keys, and all that is recorded of a run.
	registerBase = Options{Ops: 300, Clients: 5, Keys: 3, Nodes: 3, Unknown: 0.03, Fail: 0.03, Watches: true, Final: true, Evidence: true}
	// plainBase is of a store without revisions.
	plainBase = Options{Ops: 300, Clients: 5, Keys: 3, Nodes: 3, Unknown: 0.03, Plain: true, Final: true}
	// storeBase has all kinds of request on keys.
	storeBase = Options{Ops: 300, Clients: 5, Keys: 4, Nodes: 3, Unknown: 0.02, Mix: Everything(), Past: 0.3, Watches: true, Final: true, Evidence: true}
	// certainBase has no operation of unknown outcome that could explain what another did.
	certainBase = Options{Ops: 300, Clients: 5, Keys: 4, Nodes: 3, Mix: Everything(), Watches: true, Final: true, Evidence: true}
	// staleBase has serializable reads.
	staleBase = Options{Ops: 300, Clients: 5, Keys: 3, Nodes: 3, Unknown: 0.03, Stale: 0.5, Watches: true, Final: true, Evidence: true}
	// compactBase reads the past, and compacts it now and then.
	compactBase = Options{Ops: 300, Clients: 5, Keys: 3, Nodes: 3, Unknown: 0.02, Past: 0.7, Evidence: true,
		Mix: map[history.Kind]int{history.Get: 4, history.Put: 6, history.Range: 6, history.Compact: 1}}
)

// A mutation is written as a condition that ends with the damage: "this is a write, and that a later read of its key, and now the read
// shows another value".

// some has one of several things damaged: they are tried in random order, until damage returns true.
func some[T any](rng *rand.Rand, all []T, damage func(*T) bool) bool {
	return slices.ContainsFunc(rng.Perm(len(all)), func(i int) bool { return damage(&all[i]) })
}

// one has an operation damaged.
func one(damage func(op *history.Op) bool) func(*history.History, *rand.Rand) bool {
	return func(h *history.History, rng *rand.Rand) bool { return some(rng, h.Ops, damage) }
}

// two has one or both of two different operations damaged.
func two(damage func(a, b *history.Op) bool) func(*history.History, *rand.Rand) bool {
	return func(h *history.History, rng *rand.Rand) bool {
		return some(rng, h.Ops, func(a *history.Op) bool {
			return some(rng, h.Ops, func(b *history.Op) bool { return a != b && damage(a, b) })
		})
	}
}

// set changes a field.
func set[T any](field *T, value T) bool {
	*field = value
	return true
}

func swap[T any](a, b *T) bool {
	*a, *b = *b, *a
	return true
}

// show replaces what a get shows.
func show(op *history.Op, kvs ...history.KV) bool {
	op.Result.KVs, op.Result.Count = kvs, int64(len(kvs))
	return true
}

func before(a, b *history.Op) bool { return a.Return < b.Call }

func sameKey(a, b *history.Op) bool { return a.Request.Key == b.Request.Key }

// is reports whether an operation is an acknowledged one of a kind.
func is(op *history.Op, kind history.Kind) bool {
	return op.Result.Outcome == history.OK && op.Request.Kind == kind
}

// read reports whether an operation is a get that showed the present state of its key.
func read(op *history.Op) bool {
	return is(op, history.Get) && !op.Request.Serializable && op.Request.Revision == 0 && len(op.Result.KVs) == 1
}

// write reports whether an operation is an acknowledged write of one key.
func write(op *history.Op) bool {
	return is(op, history.Put) || is(op, history.CAS) && op.Result.Succeeded
}

// overwrite reports whether an operation is a write that shows what it replaced.
func overwrite(op *history.Op) bool { return write(op) && len(op.Result.Prev) == 1 }
