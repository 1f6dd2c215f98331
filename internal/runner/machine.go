package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/machine/capability"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// launchesHere reports whether a scenario's members are real processes on this machine, so that its capabilities matter.
func (r *Runner) launchesHere(s *scenarios.Scenario, store *target.Store) bool {
	elsewhere := r.Simulated || r.UsesWorkers || r.Remote != nil && r.Remote()
	return !elsewhere && (store != nil || s.Target.Name == etcdName)
}

// fitMachine leaves out the generated faults that this machine doesn't allow. It refuses the scenario if the user has named such a
// fault, or if no fault would be left.
func (r *Runner) fitMachine(req *Request, c *Checked, store *target.Store) error {
	s := c.Scenario
	if !r.launchesHere(s, store) {
		return nil
	}
	gaps := leaveOutFaults(req, s, func(fault string) error { return r.Obstacle(fault, store) })
	if len(gaps) == 0 {
		return r.checkMachine(s, store)
	}
	if c.separated && r.probe(OwnNetworks) != nil {
		s.Target.Net, c.separated = false, false
	}
	c.Untested = gaps.Lines()
	return cmp.Or(r.checkMachine(s, store), failure.Usage(checkPlan(s)))
}

// leaveOutFaults removes the generated faults that have an obstacle and that the user hasn't named, and returns those obstacles. It changes
// nothing if no fault would be left.
func leaveOutFaults(req *Request, s *scenarios.Scenario, obstacle func(fault string) error) (gaps Gaps) {
	possible := func(faults []string) (kept []string) {
		for _, fault := range faults {
			if why := obstacle(fault); why != nil && !req.names(fault) {
				gaps.Add(fault, why)
			} else {
				kept = append(kept, fault)
			}
		}
		return kept
	}
	random, storm := possible(s.Faults.Random), possible(s.Faults.Storm.Of)
	if len(gaps) == 0 || len(random)+len(storm) == 0 || gaps.Inconclusive() {
		return nil
	}
	s.Faults.Random, s.Faults.Storm.Of = random, storm
	if len(storm) == 0 {
		s.Faults.Storm = scenarios.Storm{}
	}
	return gaps
}

// fitSimulation is fitMachine for a simulation. A fault that the user has named ends the run as soon as it can't be simulated.
func (r *Runner) fitSimulation(ctx context.Context, req *Request, c *Checked) error {
	s := c.Scenario
	gaps := leaveOutFaults(req, s, func(fault string) error { return r.ObstacleInSimulation(ctx, fault, s) })
	c.Untested = gaps.Lines()
	return failure.Usage(checkPlan(s))
}

// names reports whether the user has asked for one of the scenario's random faults by name: with --nemesis, in a file, or by choosing a
// built-in scenario that is named after it, such as clock-chaos.
func (req *Request) names(fault string) bool {
	if change := cmp.Or(req.last("faults.random"), req.last("faults.storm.of")); change != nil {
		return change.Value != "all"
	}
	return req.ownFile() || strings.Contains(req.Name, fault)
}

// checkMachine returns an error that wraps Gaps if a valid scenario needs something that this machine doesn't allow.
func (r *Runner) checkMachine(s *scenarios.Scenario, store *target.Store) error {
	if !r.launchesHere(s, store) {
		return nil
	}
	var gaps Gaps
	for _, fault := range s.Faults.Names() {
		gaps.Add(fault, r.Obstacle(fault, store))
	}
	if s.Checker.PowerCuts {
		gaps.Add(PowerCutsCheck, r.probe(PowerCutsCheck))
	}
	if len(gaps) == 0 && s.Target.Net {
		gaps.Add(OwnNetworks, r.probe(OwnNetworks))
	}
	if plan, err := harness.Resolve(s, ""); len(gaps) == 0 && err == nil && plan.Schedule.Needs(nemesis.Disks) {
		gaps.Add(FileTriggers, r.probe(FileTriggers))
	}
	switch {
	case len(gaps) == 0:
		return nil
	case CanSimulate(s, store):
		return failure.Environment(fmt.Errorf("%w\n   or add --simulate, which needs no privileges", gaps))
	}
	return failure.Environment(gaps)
}

// CanSimulate reports whether --simulate is possible for a scenario on this machine.
func CanSimulate(s *scenarios.Scenario, store *target.Store) bool {
	return simulation.Check(s, store) == nil && (!fit.TracedOf(s, store).Any() || capability.Tracing() == nil)
}

// gapsOf returns what this machine lacks according to an error, or nil.
func gapsOf(err error) Gaps {
	gaps, _ := errors.AsType[Gaps](err)
	return gaps
}
