package runner

import (
	"cmp"

	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// separate gives each member a network of its own if the scenario will be simulated, or could be, or if a fault needs that. If this
// machine has no such networks, resolve takes them back.
func (r *Runner) separate(req *Request, c *Checked, store *target.Store) {
	s := c.Scenario
	switch {
	case store != nil && store.Compose != nil && !req.Has("target.net"):
		fit.Separate(s, store)
	case r.Simulated || req.Anywhere && store != nil && store.Simulate.Server != "":
		fit.Separate(s, store)
	case store == nil || req.Has("target.net") || s.Target.Net || r.site().Remote:
	default:
		c.separated = NeedsNetworks(s, store) && fit.NeedsLinks(s, store)
		s.Target.Net = c.separated
	}
}

// NeedsNetworks reports whether a store's members must have their own networks to be partitioned.
func NeedsNetworks(s *scenarios.Scenario, store *target.Store) bool {
	return store != nil && !store.Linked() && !s.Target.Direct && cmp.Or(store.Nodes, s.Target.Nodes) > 1
}
