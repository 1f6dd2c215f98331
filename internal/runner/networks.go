package runner

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// separate gives each member a network of its own if the scenario will be simulated, or could be, or if a fault needs
// that. asked is the scenario with the request's changes. If this machine has no such networks, fitMachine takes them back.
func (r *Runner) separate(req *Request, c *Checked, asked *scenarios.Scenario, store *target.Store) {
	s := c.Scenario
	switch {
	case r.Simulated || req.Anywhere && store != nil && store.Simulate.Server != "":
		harness.Separate(s, store)
	case store == nil || req.Has("target.net") || s.Target.Net && !c.separated || r.Remote != nil && r.Remote():
	default:
		cutsLinks := func(name string) bool {
			fault, err := nemesis.Find(name)
			return err == nil && fault.Needs(nemesis.Links) && harness.Impossible(store, name, true) == nil
		}
		c.separated = NeedsNetworks(asked, store) && slices.ContainsFunc(asked.Faults.Names(), cutsLinks)
		s.Target.Net = c.separated
	}
}

// NeedsNetworks reports whether a store's members must have their own networks to be partitioned.
func NeedsNetworks(s *scenarios.Scenario, store *target.Store) bool {
	return store != nil && !store.Linked() && !s.Target.Direct && cmp.Or(store.Nodes, s.Target.Nodes) > 1
}

// preview returns a copy of a scenario with the changes of a request. Apply reports their errors later.
func (r *Runner) preview(req *Request, s scenarios.Scenario) *scenarios.Scenario {
	_ = r.Apply(&Request{Changes: req.Changes}, &s)
	return &s
}
