package workloads

import (
	"math/rand/v2"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// watchMany changes many keys. On every member, one stream has a watch of each key, like the watches of an etcd client.
var watchMany = Workload{
	Name:   "watch-many",
	Doc:    "writes to many keys, each with its own watch; all watches on a member share one stream",
	Traits: traits.Workload{SharedStream: true},
	Prefix: "many/",
	Params: Params{Keys: 200, ValSize: 200, Mix: map[string]int{"put": 90, "delete": 9, "compact": 1}},
	Requests: requests{
		"put":     {history.Put},
		"delete":  {history.Delete},
		"compact": {history.Compact, history.Put},
	},
	Settings: []string{valSizeSetting},
	Share:    func(Params) any { return &newest{} },
	New: func(p Params, worker int, shared any, rng *rand.Rand) Generator {
		newest, mix, values := shared.(*newest), p.chooser(), p.writer(worker)
		return func(last history.Op) (history.Request, bool) {
			newest.raise(last.Result.Header.Revision)
			key := numbered("many/", rng.IntN(p.Keys), 4)
			switch mix.pick(rng) {
			case "delete":
				return history.Request{Kind: history.Delete, Key: key}, true
			case "compact":
				if revision := newest.Load() - kept; revision > 0 {
					return history.Request{Kind: history.Compact, Revision: revision}, true
				}
			}
			return put(key, values.next()), true
		}
	},
	PlainWatches: true,
	Watches: func(p Params, _ history.NodeID, _ *rand.Rand) []history.Watch {
		all := make([]history.Watch, p.Keys)
		for i := range all {
			all[i] = history.Watch{Key: numbered("many/", i, 4), Start: 1, Stream: 1}
		}
		return all
	},
}
