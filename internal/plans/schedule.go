package plans

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/search/storm"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// faultMargin is left without faults at both ends of the load, so that every run has quiet seconds to measure.
const faultMargin = 2 * time.Second

// scheduleOf draws the random faults around the exact ones.
func scheduleOf(s *scenarios.Scenario) (nemesis.Schedule, error) {
	exact := ExactSchedule(s)
	for i, step := range exact {
		if step.KeepsLoad {
			exact[i] = gracefully(step)
		}
	}
	schedule, random, length := exact, s.Faults.Random, s.Load.Duration
	if storm := exact.Storm().Sorted(); len(storm) > 0 { // it has the rest of the load to itself
		length = storm[0].At
	} else if of := s.Faults.Storm.Of; len(of) > 0 {
		return nil, fmt.Errorf("faults.storm: %s can't produce a storm in a cluster of %d; add kill or pause", strings.Join(of, ", "), s.Target.Nodes)
	}
	if len(s.Faults.Script) > 0 {
		random = append(slices.Clip(random), "script")
	}
	if len(random) > 0 {
		drawn, err := withVariants(s, nemesis.Plan(seed.Seed(s.Seed).Stream("schedule"), nemesis.PlanOptions{
			Faults: random, Duration: length, Nodes: s.Target.Nodes, Proxies: s.Target.Fronted(), Interval: s.Faults.Interval,
			Quiet:   max(faultMargin, min(s.Faults.Calm, length/3).Truncate(time.Second)),
			HoldMin: s.Faults.Hold.Min, HoldMax: s.Faults.Hold.Max, GapMin: s.Faults.Gap, Around: exact,
		}))
		if err != nil {
			return nil, err
		}
		schedule = append(schedule, drawn...)
	}
	schedule = schedule.With(nemesis.PlanBeside(seed.Seed(s.Seed).Stream("beside"), s.Faults.Beside, s.Faults.Interval/2, length))
	if err := schedule.Check(); err != nil {
		return nil, fmt.Errorf("faults: %w", err)
	}
	return schedule, nil
}

// gracefully makes a stop without a shape a graceful one. The schedule has to say so, because a plain stop in a stored one is brief.
func gracefully(step nemesis.Step) nemesis.Step {
	if fault, err := nemesis.Find(step.Fault); err == nil && slices.Contains(fault.Shapes, faultnames.Graceful) {
		step.Shape = cmp.Or(step.Shape, faultnames.Graceful)
	}
	return step
}

// withVariants gives random steps the targets and shapes that the scenario has fixed.
func withVariants(s *scenarios.Scenario, drawn nemesis.Schedule) (steps nemesis.Schedule, err error) {
	fixed := map[string]nemesis.Step{}
	for _, name := range s.Faults.Random {
		entry, has := s.Faults.Variants[name]
		if !has {
			continue
		}
		fixed[name], err = nemesis.ParseFaultFlag(entry + "@0s")
		if err != nil { // its outermost part quotes a time that the user didn't write
			return nil, fmt.Errorf("faults.random: %q: %w", entry, cmp.Or(errors.Unwrap(err), errors.New("expected FAULT[:TARGET][:SHAPE]")))
		}
	}
	for _, step := range drawn {
		if variant, has := fixed[step.Fault]; has {
			step.Target, step.Shape = variant.Target, variant.Shape
		}
		steps = append(steps, Geography(s.Sites).steps(gracefully(step))...)
	}
	return steps, nil
}

// ExactSchedule returns the faults that a scenario lists with their times, and the steps that its seed draws for its storm. It leaves out
// the random faults, and replaces sites with their members.
func ExactSchedule(s *scenarios.Scenario) (steps nemesis.Schedule) {
	for _, at := range s.Faults.At {
		steps = append(steps, Geography(s.Sites).steps(scheduledAs(at))...)
	}
	return append(inRounds(steps, s.Faults.Repeat), stormOf(s)...)
}

// inRounds returns the steps of all rounds. A step that hits the forming cluster is only in the first round, and one that stays is only in
// the last, unless a progress check of its round heals it.
func inRounds(steps nemesis.Schedule, repeat scenarios.Repeat) (all nemesis.Schedule) {
	if repeat.Times <= 1 {
		return steps
	}
	for round := range repeat.Times {
		for _, step := range steps {
			hitsFormation := nemesis.Schedule{step}.HitsFormation()
			heals := func(other nemesis.Step) bool { return faultnames.IsProgress(other.Fault) && other.At > step.At }
			outlastsRound := step.Stays && !slices.ContainsFunc(steps, heals)
			if hitsFormation && round > 0 || outlastsRound && round < repeat.Times-1 {
				continue
			}
			step.At += time.Duration(round) * repeat.Every
			all = append(all, step)
		}
	}
	return all.Sorted()
}

// StepOf returns a step of a schedule as a scenario has it.
func StepOf(s nemesis.Step) scenarios.Step {
	return scenarios.Step{
		T: s.At, For: s.For, Do: s.Fault, Target: string(s.Target), Shape: s.Shape, On: s.On, Command: s.Command,
		Provoke: !s.KeepsLoad && !s.Storm, Storm: s.Storm, Stays: s.Stays, Via: string(s.Via),
	}
}

// scheduledAs is the inverse of StepOf.
func scheduledAs(s scenarios.Step) nemesis.Step {
	return nemesis.Step{
		At: s.T, For: s.For, Fault: s.Do, Target: nemesis.Target(s.Target), Shape: s.Shape, On: s.On, Command: s.Command,
		KeepsLoad: !s.Provoke && !s.Storm, Storm: s.Storm, Stays: s.Stays, Via: nemesis.Target(s.Via),
	}
}

// stormOf draws the steps of a scenario's storm. It returns none for an invalid one.
func stormOf(s *scenarios.Scenario) nemesis.Schedule {
	of := &s.Faults.Storm
	if len(of.Of) == 0 || !s.StormFits() {
		return nil
	}
	return storm.Plan(seed.Seed(s.Seed).Stream("storm"), storm.Options{
		Faults: of.Of, Nodes: s.Target.Nodes, From: of.T, Until: s.Load.Duration, Election: s.StormPace(), LoadOnly: s.Faults.NoProbes,
		Trials: of.Trials, Measured: isMeasured(s),
	})
}

// isMeasured reports whether a claim of a scenario is about its load.
func isMeasured(s *scenarios.Scenario) bool {
	return slices.ContainsFunc(s.Claims, func(stated scenarios.Claim) bool {
		c, err := claims.Parse(stated.Expr)
		return err == nil && !c.Metric.OfChecks
	})
}

// namesRoles reports whether the user has aimed a fault at the leader or a follower. Any member will do where the target was drawn.
func namesRoles(s *scenarios.Scenario) bool {
	namesRole := func(step scenarios.Step) bool { return !step.Storm && faultnames.Roles(step.Target) != nil }
	fixesRole := func(fault string) bool {
		variant, _ := nemesis.ParseFaultFlag(s.Faults.Variants[fault] + "@0s") // most faults have none, and withVariants reports a wrong one
		return faultnames.Roles(string(variant.Target)) != nil
	}
	return !IsGenerated(s) && (slices.ContainsFunc(s.Faults.At, namesRole) || slices.ContainsFunc(s.Faults.Random, fixesRole))
}
