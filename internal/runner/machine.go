package runner

import (
	"context"

	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// SkipProbes lets tests that launch no real members assume a machine that allows everything. Otherwise, it is false.
var SkipProbes bool

// thisMachine declares what this machine provides in real time, and what it has for simulations, by probing it.
func thisMachine(r capability.Requirement) *capability.Lack {
	probe := probes.Of(r)
	if r.Kind == capability.Permission {
		if f, err := nemesis.Find(r.Name); err == nil {
			probe = f.CanHere
		}
	}
	if probe == nil || SkipProbes {
		return nil
	}
	lack := capability.LackOf(probe())
	if lack != nil && r == capability.OfFeature(capability.NamespaceLinks) {
		return new(lack.Or("use {peer.link} in the target file, if the store allows that (docs/STORES.md#partitions)"))
	}
	return lack
}

// FaultsHere returns the faults that this machine allows in real time, and the faults or variants that it doesn't.
func FaultsHere() (possible, impossible []string) {
	for _, f := range nemesis.All {
		if len(onThisMachine(fit.OfFault(&f, false))) == 0 {
			possible = append(possible, f.Name)
		} else {
			impossible = append(impossible, f.Name)
		}
	}
	if len(onThisMachine(fit.CPULimit)) > 0 {
		impossible = append(impossible, fit.CPULimit.Name)
	}
	return possible, impossible
}

// onThisMachine returns the gaps that some subjects have on this machine.
func onThisMachine(subjects ...capability.Subject) capability.Gaps {
	return capability.Match(subjects, capability.Fill(capability.Machine, thisMachine, subjects))
}

// everySubject returns all that a worker's machine may be asked for in real time.
func everySubject() []capability.Subject {
	all := []capability.Subject{fit.PowerCutsCheck, fit.OwnNetworks, fit.CPULimit}
	for _, f := range nemesis.All {
		all = append(all, fit.OfFault(&f, true))
	}
	return all
}

// machine declares what the machines of a scenario's members provide. It returns nil if they aren't probed.
func (r *Runner) machine(ctx context.Context, s *scenarios.Scenario, store *target.Store) capability.Declaration {
	switch {
	case r.Simulated:
		return r.simulatedMachine(ctx, s)
	case r.Workers != nil:
		return r.Workers.provided.Lacks
	case r.UsesWorkers || r.site().Remote || store == nil && !traits.Of(s.Target.Name).Has(traits.Processes):
		return nil
	}
	return thisMachine
}

// simulatedMachine declares what this machine provides for a simulation. To find out about disks, it may run a traced server briefly.
func (r *Runner) simulatedMachine(ctx context.Context, s *scenarios.Scenario) capability.Declaration {
	return func(needed capability.Requirement) *capability.Lack {
		switch needed {
		case capability.OfFeature(capability.Toolchain), capability.OfFeature(capability.Tracing):
			return thisMachine(needed)
		case capability.OfLever(capability.Disks), capability.OfFeature(capability.PowerCuts):
			if cfg, err := r.Simulation(s); err == nil && !SkipProbes { // otherwise, the run reports that error
				return capability.LackOf(r.Simulator.DiskObstacle(ctx, cfg))
			}
		}
		return nil
	}
}

// SimulationObstacle returns why this machine can't simulate a scenario, whatever its faults are, or nil.
func SimulationObstacle(s *scenarios.Scenario, store *target.Store) error {
	if err := checkSimulation(s, store); err != nil {
		return err
	}
	return machineObstacle(s, store)
}

// machineObstacle returns what this machine lacks for any simulation of a scenario's store, or nil.
func machineObstacle(s *scenarios.Scenario, store *target.Store) error {
	if gaps := onThisMachine(fit.OfSimulation(fit.TracedOf(s, store))); len(gaps) > 0 {
		return &gaps[0].Lack
	}
	return nil
}
