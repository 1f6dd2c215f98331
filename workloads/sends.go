package workloads

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// Sends returns which kinds of requests a workload sends with this mix (nil = its default), so that a client program that
// can't send one of them is refused before the run. The requests of Preload aren't among them.
func (w Workload) Sends(mix map[string]int) (kinds []history.Kind) {
	if len(mix) == 0 {
		mix = w.Params.Mix
	}
	kinds = slices.Clone(w.Requests[always])
	for operation, weight := range mix {
		if weight > 0 {
			kinds = append(kinds, w.Requests[operation]...)
		}
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// requests is the type of Workload.Requests.
type requests = map[string][]history.Kind

// always stands for the requests that a workload sends with any mix.
const always = ""

// The fields of a scenario that workloads list in their Settings.
const (
	keySizeSetting      = "load.keys.key-size"
	valSizeSetting      = "load.keys.val-size"
	keySpaceSetting     = "load.keys.key-space"
	sequentialSetting   = "load.keys.sequential"
	consistencySetting  = "load.consistency"
	ttlSetting          = "load.ttl"
	watchersSetting     = "load.watchers"
	distributionSetting = "load.keys.distribution"
	firstPageSetting    = "load.first-page"
	countOnlySetting    = "load.count-only"
	keysOnlySetting     = "load.keys-only"
	locksSetting        = "load.locks"
	writePercentSetting = "load.txn-wr-percent"
)

// Takes reports whether a field of a scenario, such as "load.ttl", changes what the workload sends.
func (w Workload) Takes(field string) bool {
	implied := map[string]bool{
		"load.keys.live":         w.Params.Keys > 0,
		"load.keys.ops-per-key":  w.Params.OpsPerKey > 0,
		ttlSetting:               w.Params.TTL > 0,
		"load.hold":              w.Params.Hold > 0,
		"load.limit":             w.Params.RangeLimit > 0,
		"load.rw-ratio":          w.Params.RWRatio > 0,
		"load.txn-ops":           w.Params.TxnOps > 0,
		"load.events":            w.Params.Events > 0,
		"load.streams":           slices.Contains(w.Settings, watchersSetting),
		"load.keys.compressible": slices.Contains(w.Settings, valSizeSetting),
	}
	return implied[field] || slices.Contains(w.Settings, field)
}
