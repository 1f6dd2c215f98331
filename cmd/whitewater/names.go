package main

import (
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/drivers"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// driver finds the driver of a scenario's target. store is what storeOf returned for it.
func driver(s *scenarios.Scenario, store *target.Store) (cluster.Driver, error) {
	if store != nil && store.API == target.EtcdAPI {
		return etcd.Compatible(store.Driver(s.Load.Level)), nil
	}
	if store != nil {
		return store.Driver(s.Load.Level), nil
	}
	d, err := drivers.Find(s.Target.Name)
	if err != nil {
		return d, usage(err)
	}
	return d, nil
}

// names are the words that scenarios and flags may use, from the catalogs.
func names() scenarios.Names {
	n := harness.Names()
	for _, d := range drivers.All {
		n.Targets = append(n.Targets, d.Name)
	}
	return n
}
