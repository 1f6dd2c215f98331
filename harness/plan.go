package harness

import (
	"math/rand/v2"
	"os"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Plan is what is done to a running cluster, with every choice made.
type Plan = plans.Plan

// Resolve makes every choice that a scenario leaves to its seed. run tells this run's values from any other's.
func Resolve(s *scenarios.Scenario, run string) (Plan, error) { return plans.Resolve(s, run) }

// SpecOf is the cluster that a scenario asks for.
func SpecOf(s *scenarios.Scenario) cluster.Spec { return plans.SpecOf(s) }

// Divisible returns an error if a scenario's load can't be divided among so many load generators.
func Divisible(s *scenarios.Scenario, generators int) error {
	return plans.Divisible(s, generators)
}

// ExactSchedule returns the faults that a scenario lists with their times, and the steps that its seed draws for its storm. It leaves out
// the random faults, and replaces sites with their members.
func ExactSchedule(s *scenarios.Scenario) (steps nemesis.Schedule) { return plans.ExactSchedule(s) }

// StepOf returns a step of a schedule as a scenario has it.
func StepOf(s nemesis.Step) scenarios.Step { return plans.StepOf(s) }

// Names returns the words that scenarios and target files may use, from the catalogs. It leaves out drivers, which the caller knows.
func Names() (n scenarios.Names) {
	for _, w := range workloads.All {
		n.Workloads = append(n.Workloads, w.Name)
	}
	for _, f := range nemesis.All {
		n.Faults = append(n.Faults, f.Name)
		if f.Needs(nemesis.Links, nemesis.Edges) {
			n.Linked = append(n.Linked, f.Name)
		}
	}
	n.Routine, n.Storm = nemesis.RoutineNames(), nemesis.StormNames()
	for _, c := range checker.All {
		n.Checks = append(n.Checks, c.Name)
	}
	return n
}

// DrawSeed chooses a seed for a scenario that has none.
func DrawSeed(s *scenarios.Scenario) {
	if s.Seed == 0 {
		clock := uint64(time.Now().UnixNano())
		s.Seed = 1 + rand.New(rand.NewPCG(clock, uint64(os.Getpid()))).Uint64N(999_999)
	}
}
