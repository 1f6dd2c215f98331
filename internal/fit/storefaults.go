package fit

import (
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// This file answers questions about the store of a target file alone, whatever the machine and the place.

// Impossible returns why a store can't have a fault, or nil. net says that each member has a network of its own. Until storeclient.Greet has asked the
// store's client program, faults that need its requests are impossible.
func Impossible(store *target.Store, fault string, net bool) error {
	f, err := nemesis.Find(fault)
	if err != nil {
		return err
	}
	if gaps := InStore(store, OfFault(&f, net)); len(gaps) > 0 {
		return &gaps[0].Lack
	}
	if store.Supports == nil && store.API == "" {
		return store.Unsupported(fault, nil)
	}
	return nil
}

// Unasked returns why a store only gets a fault if its user asks for it, or nil.
func Unasked(store *target.Store, fault string) error {
	if lack := store.Profile("").Lacks(capability.Requirement{Kind: capability.Permission, Name: fault}); lack != nil && lack.OnRequest {
		return lack
	}
	return nil
}

// unfit returns why a client program that was checked can't open a scenario's watches or carry out its faults, or nil.
func unfit(s *scenarios.Scenario, store *target.Store, client *clients.Program) error {
	greeted := *store
	greeted.Supports = append([]string{}, client.Supports...)
	subjects := Subjects(s, store, func(string) capability.Demand { return capability.Required })
	for i := range subjects {
		subjects[i].Requires = slices.DeleteFunc(slices.Clone(subjects[i].Requires), func(r capability.Requirement) bool {
			isWatch := r == capability.OfFeature(capability.Watches) || r == capability.OfFeature(capability.EtcdWatches)
			return r.Kind != capability.Operator && !isWatch
		})
	}
	if rejected := InStore(&greeted, subjects...).Where(capability.Gap.Rejects); len(rejected) > 0 {
		return rejected[0]
	}
	return nil
}
