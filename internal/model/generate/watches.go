package generate

import (
	"math/rand/v2"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

var watch = []string{"watch"}

// watchMutations are events that watches deliver wrongly, or don't deliver.
var watchMutations = []Mutation{
	{"event-dropped", "a watch skips an event", registerBase, watch,
		response(func(w *history.Watch, i int) bool { return set(&w.Responses, slices.Delete(w.Responses, i, i+1)) })},
	{"event-repeated", "a watch delivers an event twice", registerBase, watch,
		response(func(w *history.Watch, i int) bool {
			return set(&w.Responses, slices.Insert(w.Responses, i, w.Responses[i]))
		})},
	{"events-swapped", "a watch delivers two events in the wrong order", registerBase, watch,
		response(func(w *history.Watch, i int) bool {
			return i > 0 && swap(&w.Responses[i-1].Events, &w.Responses[i].Events) && swap(&w.Responses[i-1].Header, &w.Responses[i].Header)
		})},
	{"event-altered", "a watch delivers another value than was written", registerBase, watch,
		event(func(e *history.Event) bool { return !e.Delete && set(&e.KV.Value, "another") })},
	{"previous-altered", "a watch says that an event replaced another value than it did", registerBase, watch,
		event(func(e *history.Event) bool {
			return e.Prev != nil && set(&e.Prev, &history.KV{Key: e.Prev.Key, Value: "another", Create: e.Prev.Create, Mod: e.Prev.Mod, Version: e.Prev.Version})
		})},
	{"transaction-torn", "a watch delivers a transaction's events in two responses", storeBase, watch,
		response(func(w *history.Watch, i int) bool {
			first, second := w.Responses[i], w.Responses[i]
			first.Events, second.Events = first.Events[:1:1], first.Events[1:]
			return len(second.Events) > 0 && set(&w.Responses, slices.Replace(w.Responses, i, i+1, first, second))
		})},
	{"delete-as-put", "a watch delivers a delete as a put", storeBase, watch,
		event(func(e *history.Event) bool {
			return e.Delete && set(&e.Delete, false) && set(&e.KV, history.KV{Key: e.KV.Key, Value: "another", Create: e.KV.Mod, Mod: e.KV.Mod, Version: 1})
		})},
	{"bookmark-too-early", "a watch delivers events after a progress notification that covers them", registerBase, watch,
		response(func(w *history.Watch, i int) bool {
			r := w.Responses[i]
			return set(&w.Responses, slices.Insert(w.Responses, i, history.WatchResponse{At: r.At, Progress: true, Header: r.Header}))
		})},
	{"missing-from-history", "one member's replay lacks an acknowledged write", registerBase, watch, missingFromReplay},
}

// response has a watch damaged at a response with events.
func response(damage func(w *history.Watch, i int) bool) func(*history.History, *rand.Rand) bool {
	return func(h *history.History, rng *rand.Rand) bool {
		return some(rng, h.Watches, func(w *history.Watch) bool {
			return slices.ContainsFunc(rng.Perm(len(w.Responses)), func(i int) bool { return len(w.Responses[i].Events) > 0 && damage(w, i) })
		})
	}
}

// event has the first event of a response damaged.
func event(damage func(*history.Event) bool) func(*history.History, *rand.Rand) bool {
	return response(func(w *history.Watch, i int) bool { return damage(&w.Responses[i].Events[0]) })
}

func missingFromReplay(h *history.History, rng *rand.Rand) bool {
	return response(func(w *history.Watch, i int) bool {
		return w.Purpose == "replay" && some(rng, h.Ops, func(op *history.Op) bool { return write(op) && revisionOf(op) == w.Responses[i].Header.Revision }) &&
			set(&w.Responses, slices.Delete(w.Responses, i, i+1))
	})(h, rng)
}
