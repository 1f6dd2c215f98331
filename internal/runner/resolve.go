package runner

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/fit/storeclient"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Gaps matches some subjects with what a scenario's store, the place, the kind of time, and the machines provide. env needs only its
// Scenario, and a hunt's fields. store is that of the scenario's target file, or nil.
func (r *Runner) Gaps(ctx context.Context, env fit.Environment, store *target.Store, subjects []capability.Subject) capability.Gaps {
	sets := r.declared(env, store, subjects)
	machine := capability.Fill(capability.Machine, r.machine(ctx, env.Scenario, store), capability.Possible(subjects, sets...))
	gaps := fit.Waive(env.Scenario, capability.Match(subjects, append(sets, machine)...))
	if r.Simulated || len(machine.Missing) == 0 || SimulationObstacle(env.Scenario, store) != nil {
		return gaps
	}
	realOnly := fit.OnlyInRealTime(subjects)
	for i, gap := range gaps {
		if gap.Provider == capability.Machine && len(realOnly.About(gap.Role, gap.Subject)) == 0 {
			gaps[i].Lack = gap.Lack.Or("add --simulate, which needs no privileges")
		}
	}
	return gaps
}

// DeclaredGaps is Gaps on machines that allow everything.
func (r *Runner) DeclaredGaps(env fit.Environment, store *target.Store, subjects []capability.Subject) capability.Gaps {
	return fit.Waive(env.Scenario, capability.Match(subjects, r.declared(env, store, subjects)...))
}

// declared returns the sets that need no probe.
func (r *Runner) declared(env fit.Environment, store *target.Store, subjects []capability.Subject) []capability.Set {
	env.Driver, _ = r.Driver(env.Scenario, store) // Admit has found it
	env.Simulated, env.Place = r.Simulated, r.site().Lacks
	return env.Sets(subjects)
}

// subjects returns all that a scenario asks for, including the runner's kind of time.
func (r *Runner) subjects(s *scenarios.Scenario, store *target.Store, demand func(fault string) capability.Demand) []capability.Subject {
	all := fit.Subjects(s, store, demand)
	if r.Simulated {
		all = append(all, fit.OfSimulation(fit.TracedOf(s, store)))
	}
	return all
}

// resolve skips what a checked scenario can't have, or rejects the scenario.
func (r *Runner) resolve(ctx context.Context, req *Request, c *Checked, store *target.Store) error {
	s := c.Scenario
	subjects := r.subjects(s, store, func(fault string) capability.Demand { return req.demand(s, fault) })
	switch {
	case store == nil || !fit.NeedsClient(subjects):
	case req.Anywhere:
		storeclient.GreetAnyClient(ctx, s, store)
	default:
		_ = storeclient.Greet(ctx, s, store, r.Simulated) // the run says why a client doesn't start
	}
	var gaps capability.Gaps
	if env := (fit.Environment{Scenario: s}); req.Anywhere {
		gaps = r.DeclaredGaps(env, store, subjects)
	} else {
		r.AskServer(ctx, s, store, subjects)
		gaps = r.Gaps(ctx, env, store, subjects)
	}
	isOfNetworks := func(gap capability.Gap) bool { return gap.Subject == fit.OwnNetworks.Name }
	if c.separated && slices.ContainsFunc(gaps, isOfNetworks) { // the faults that needed them have gaps of their own
		gaps, s.Target.Net = slices.DeleteFunc(gaps, isOfNetworks), false
	}
	if rejected := fit.Decide(subjects, gaps); len(rejected) > 0 {
		return Refuse(rejected, hintFor(rejected[0], s, store))
	}
	if change := req.last("faults.random"); change != nil && change.Value != "all" {
		r.namesFaults.Store(true)
	}
	fit.Skip(s, gaps)
	c.Unsupported = append(gaps.From(capability.Store, capability.Settings, capability.Size), c.Unsupported...)
	c.Untested = gaps.From(capability.Time, capability.Place, capability.Machine)
	return nil
}

// demand says how firmly the user asks for one of the faults that a scenario draws. A fault is named by a flag, by the user's own file, or
// by choosing a built-in scenario that is named after it, such as clock-chaos.
func (req *Request) demand(s *scenarios.Scenario, fault string) capability.Demand {
	var change *Change
	if slices.Contains(s.Faults.Random, fault) || len(s.Faults.Random) == 0 { // --nemesis then chooses the faults of a storm
		change = req.last("faults.random")
	}
	if slices.Contains(s.Faults.Storm.Of, fault) {
		change = cmp.Or(change, req.last("faults.storm.of"))
	}
	switch {
	case change != nil && change.Value == "all":
		return capability.Optional
	case change != nil, s.IsFinding(), slices.Contains(req.chosenFaults, fault):
		return capability.Required
	case !req.ownFile() && !strings.Contains(req.Name, fault):
		return capability.Optional
	case req.Has("target.name") && traits.Of(s.Target.Name).Has(traits.Described):
		return capability.Inherited
	}
	return capability.Required
}

func required(string) capability.Demand { return capability.Required }

// confirm rejects a job that wasn't checked here, such as a replay from another machine. It leaves it to the run to report what follows
// from the job's own settings, because hunts and the shrinker try many of those, and go on after a run without a verdict.
func (ready *Ready) confirm(ctx context.Context) error {
	r, s, store := ready.runner, ready.Scenario, ready.store
	rejected := r.Gaps(ctx, fit.Environment{Scenario: s}, store, r.subjects(s, store, required)).Where(func(gap capability.Gap) bool {
		inTargetFile := gap.Provider == capability.Store && store != nil && gap.Role != capability.Option
		return gap.Rejects() && (inTargetFile || gap.Provider == capability.Place || gap.Provider == capability.Machine)
	})
	if len(rejected) > 0 {
		return Refuse(rejected, "")
	}
	return nil
}

// undrawn returns a coverage entry for those of a scenario's random faults that its schedule has no time for. It is blocking if the user
// has named them for this command.
func (r *Runner) undrawn(s *scenarios.Scenario, schedule nemesis.Schedule) []history.Coverage {
	var names []string
	for _, name := range s.Faults.Random {
		isDrawn := slices.ContainsFunc(schedule, func(step nemesis.Step) bool { return step.Fault == name })
		if f, err := nemesis.Find(name); err == nil && !isDrawn && f.Least <= s.Target.Nodes {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	faults := strings.Join(names, ", ")
	return []history.Coverage{{
		Fault: faults, Name: capability.PossibleEntry, Needed: 1, Optional: !r.namesFaults.Load(),
		Gap: "the load was too short for " + faults + "; use a longer --duration",
	}}
}
