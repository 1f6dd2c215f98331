package fit

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Environment is what is known about a run without probing a machine.
type Environment struct {
	Scenario  *scenarios.Scenario
	Driver    cluster.Driver
	Simulated bool
	Place     capability.Declaration // nil = it lacks nothing
	// Search declares what a hunt can't draw. It takes the place of the scenario's settings, which the hunt varies. nil = it isn't a hunt.
	Search capability.Declaration
	// AnySize says that the number of members is yet to be drawn.
	AnySize bool
}

// Sets returns what the environment provides for some subjects, in the order in which reasons are preferred.
func (e Environment) Sets(subjects []capability.Subject) (sets []capability.Set) {
	add := func(applies bool, provider capability.Provider, declared capability.Declaration) {
		if applies {
			sets = append(sets, capability.Fill(provider, declared, subjects))
		}
	}
	add(true, capability.Store, ofStore(e.Scenario.Target.Name, e.Driver))
	add(e.Simulated, capability.Time, InSimulatedTime)
	add(!e.Simulated, capability.Place, e.Place)
	add(e.Search != nil, capability.Search, e.Search)
	add(e.Search == nil, capability.Settings, ofSettings(e.Scenario))
	add(!e.AnySize, capability.Size, ofSize(e.Scenario.Target.Nodes))
	return sets
}

// InStore returns the gaps that some subjects have in the store of a target file.
func InStore(store *target.Store, subjects ...capability.Subject) capability.Gaps {
	return capability.Match(subjects, capability.Fill(capability.Store, store.Profile("").Lacks, subjects))
}

// OnlyInRealTime returns the gaps that some subjects have in any simulation.
func OnlyInRealTime(subjects []capability.Subject) capability.Gaps {
	return capability.Match(subjects, capability.Fill(capability.Time, InSimulatedTime, subjects))
}

// ofStore declares what a driver's profile does, and what follows from the kind of its store.
func ofStore(name string, driver cluster.Driver) capability.Declaration {
	var all []capability.Declaration
	if driver.Profile != nil {
		all = append(all, driver.Profile("").Lacks)
	}
	if driver.PowerCuts == nil {
		lack := capability.Lack{Reason: "power cuts can only be checked with etcd and the stores of target files"}
		all = append(all, capability.Without(lack, capability.PowerCuts))
	}
	if !traits.Of(name).Has(traits.Described) {
		all = append(all, capability.Without(capability.Lack{Reason: "it is only possible with a target file"}, capability.Forming, capability.Proposals))
	}
	return capability.All(all...)
}

// InSimulatedTime declares what a simulation provides. Real time provides everything.
func InSimulatedTime(r capability.Requirement) *capability.Lack {
	const prefix = "can't be simulated: "
	if r.Kind == capability.Permission {
		if f, err := nemesis.Find(r.Name); err == nil && f.NotSimulated != "" {
			return &capability.Lack{Reason: prefix + f.NotSimulated}
		}
	}
	return capability.Without(capability.Lack{Reason: prefix + "it needs the kernel"}, capability.Packets, capability.Limits)(r)
}

// ofSettings declares what the settings of a scenario take from its cluster.
func ofSettings(s *scenarios.Scenario) capability.Declaration {
	var all []capability.Declaration
	if s.Target.Direct {
		lack := capability.Lack{Reason: "it needs the proxies that target.direct turns off"}
		all = append(all, capability.Without(lack, capability.Links, capability.Edges, capability.Connections, capability.Messages, capability.Packets))
	}
	if !s.Target.HasOtherBuilds() {
		lack := capability.Lack{Reason: "there is no other build to switch to", Remedy: "name one with --upgrade-from or --upgrades"}
		all = append(all, capability.Without(lack, capability.Releases))
	}
	if s.Checker.PowerCuts {
		lack := capability.Lack{Reason: "power cuts can't be checked in a run with it, because the record of file operations wouldn't include its changes"}
		all = append(all, capability.Without(lack, capability.Disks, capability.Files, capability.Releases, capability.Upkeep))
	}
	return capability.All(all...)
}

func ofSize(nodes int) capability.Declaration {
	return func(r capability.Requirement) *capability.Lack {
		if r.Kind != capability.Members || r.Count <= nodes {
			return nil
		}
		return &capability.Lack{Reason: fmt.Sprintf("it needs at least %d members, and the cluster has %d", r.Count, nodes)}
	}
}
