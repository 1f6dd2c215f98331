package workloads

import (
	"math/rand/v2"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// ListAppend appends single elements to lists, and reads whole lists. Unlike appendWorkload, it leaves the appending to the store, so a request
// that takes effect twice, or in another order at another member, stays visible. Elle's checks judge it.
var ListAppend = Workload{
	Name:     "list-append",
	Doc:      "list appends and reads, for stores with a native append operation, which etcd lacks",
	Traits:   traits.Workload{NativeAppend: true},
	Prefix:   listPrefix,
	Divides:  true,
	Params:   Params{Keys: 4, OpsPerKey: 100, Mix: map[string]int{"read": 40, "append": 60}},
	Requests: requests{"read": {history.Get}, "append": {history.Append}},
	Settings: []string{consistencySetting},
	Share:    func(p Params) any { return newKeys(p) },
	New: func(p Params, worker int, shared any, rng *rand.Rand) Generator {
		lists, mix, elements := shared.(*keys), p.chooser(), p.writer(worker)
		return func(history.Op) (history.Request, bool) {
			key := numbered(listPrefix, lists.take(rng), 1)
			if mix.pick(rng) == "append" {
				return history.Request{Kind: history.Append, Key: key, Value: elements.number() + " "}, true
			}
			return history.Request{Kind: history.Get, Key: key, Serializable: p.Serializable}, true
		}
	},
}

const listPrefix = "list/"
