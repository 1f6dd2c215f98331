package plans

import (
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// TraitsOf returns the traits of a load that its run records.
func TraitsOf(l scenarios.Load) (all traits.Set) {
	running := fit.Running(l)
	if fit.AnyWorkload(running, func(t traits.Workload) bool { return t.ProvokesRejections }) {
		all = append(all, traits.ProvokesRejections)
	}
	if len(running) > 0 && !fit.AnyWorkload(running, func(t traits.Workload) bool { return !t.ExpiringLeases }) {
		all = append(all, traits.ExpiringLeases)
	}
	return all
}
