package runner

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/machine/netns"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// separate gives each member a network of its own if the scenario will be simulated, or could be, or if a fault needs
// that. asked is the scenario with the request's changes.
func (r *Runner) separate(req *Request, c *Checked, asked *scenarios.Scenario, store *target.Store) {
	s := c.Scenario
	switch {
	case r.Simulated || req.Anywhere && store != nil && store.Simulate.Server != "":
		harness.Separate(s, store)
	case store == nil || req.Has("target.net") || s.Target.Net && !c.separated || r.Remote != nil && r.Remote():
	default:
		needs := func(lever nemesis.Lever) bool {
			return slices.ContainsFunc(asked.Faults.Names(), func(name string) bool {
				fault, err := nemesis.Find(name)
				return err == nil && fault.Needs(lever) && harness.Impossible(store, name, true) == nil
			})
		}
		c.separated = needs(nemesis.Links) && CanSeparate(asked, store)
		s.Target.Net = c.separated
	}
}

// CanSeparate reports whether networks would make partitions of a store possible in real time, on this machine.
func CanSeparate(s *scenarios.Scenario, store *target.Store) bool {
	return store != nil && !store.Linked() && !s.Target.Direct && cmp.Or(store.Nodes, s.Target.Nodes) > 1 &&
		netns.Possible() == nil
}

// preview returns a copy of a scenario with the changes of a request. Apply reports their errors later.
func (r *Runner) preview(req *Request, s scenarios.Scenario) *scenarios.Scenario {
	_ = r.Apply(&Request{Changes: req.Changes}, &s)
	return &s
}
