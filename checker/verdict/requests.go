package verdict

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// SortedKeys are a map's keys in order.
func SortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// InOrder sorts operations by their calls.
func InOrder(ops []history.Op) []history.Op {
	slices.SortStableFunc(ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	return ops
}

// Over is when an operation had certainly taken effect, or never will.
func Over(op *history.Op) time.Duration {
	if op.Result.Outcome == history.Unknown {
		return Forever
	}
	return op.Return
}

// Pair is a key with a value.
type Pair struct{ Key, Value string }

// EachPut calls do for every put that the request may carry out, on either side of a transaction.
func EachPut(r *history.Request, do func(Pair)) {
	for sub := range model.Requests(r) {
		if sub.Kind.SetsValue() {
			do(Pair{sub.Key, sub.Value})
		}
	}
}

// EachDone calls do for every put that an acknowledged request carried out.
func EachDone(r *history.Request, res *history.Result, do func(Pair)) {
	for sub, answer := range model.Done(r, res) {
		if sub.Kind == history.Put || sub.Kind == history.Append || sub.Kind == history.CAS && answer.Succeeded {
			do(Pair{sub.Key, sub.Value})
		}
	}
}

// EachRead calls do for every pair in a result.
func EachRead(res *history.Result, do func(*history.KV)) {
	for i := range res.KVs {
		do(&res.KVs[i])
	}
	for i := range res.Prev {
		do(&res.Prev[i])
	}
	for i := range res.Responses {
		EachRead(&res.Responses[i], do)
	}
}

// WatchName is how a sentence speaks of a watch.
func WatchName(w *history.Watch) string { return fmt.Sprintf("watch %d on %s", w.ID, w.Node) }

// EachAnswer calls do for every read of an acknowledged request with its answer. A compare-and-swap that lost is one of its key.
func EachAnswer(r *history.Request, res *history.Result, do func(*history.Request, *history.Result)) {
	for sub, answer := range model.Answers(r, res) {
		if sub.Kind == history.Get || sub.Kind == history.Range || sub.Kind == history.CAS && !answer.Succeeded {
			do(sub, answer)
		}
	}
}

// EachDelete calls do for every range that the request may delete, on either side of a transaction.
func EachDelete(r *history.Request, do func(key, end string)) {
	for sub := range model.Requests(r) {
		if sub.Kind == history.Delete {
			do(sub.Key, sub.End)
		}
	}
}
