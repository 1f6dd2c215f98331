package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/huntspace"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// This file chooses the kind of time in which a hunt runs.

// huntScenario returns what all scenarios of a hunt share. Unless the user has chosen the kind of time, it tries both. If the flags only
// work in one, that is chosen.
func (r *running) huntScenario(ctx context.Context, search *searching, given bool) (base *scenarios.Scenario, chosen bool, err error) {
	defer clear(r.untested) // the hunt's space decides what is left out
	try := func(simulated bool) (*scenarios.Scenario, error) {
		r.Simulated = simulated
		base, err := r.scenario(search.flags, "")
		if err != nil {
			return nil, err
		}
		return base, huntspace.Check(ctx, r.Runner, *base, search.options())
	}
	if given {
		base, err = try(r.Simulated)
		return base, true, err
	}
	base, err = try(false)
	if err != nil {
		simulated, why := try(true)
		if why != nil || r.Traced(simulated).Any() && r.TracingDrawback(ctx, simulated) != nil {
			return nil, false, err
		}
		return simulated, true, nil
	}
	return base, huntspace.NeedsRealTime(base, search.options()), nil
}

// prepareHunt builds the server. Unless the kind of time is chosen, the hunt is simulated if that is possible.
func (a *app) prepareHunt(ctx context.Context, r *running, base *scenarios.Scenario, chosen bool) error {
	if r.maySimulate(chosen) && r.Traced(base).Any() {
		a.chooseTracing(ctx, r, base, nil)
	} else if r.maySimulate(chosen) {
		r.Simulated = true
		why := r.Build(ctx, calm(*base))
		if why == nil || ctx.Err() != nil {
			return why
		}
		a.giveUpSimulation(r, why)
	}
	return r.Build(ctx, calm(*base))
}

// maySimulate reports whether a hunt is free to choose simulated time.
func (r *running) maySimulate(chosen bool) bool { return !chosen && *r.metricsAddr == "" }

// chooseTracing has a hunt trace its store if that works well, and if it does for the base of its change, too. older may be nil.
func (a *app) chooseTracing(ctx context.Context, r *running, s, older *scenarios.Scenario) {
	why := r.tracedHuntObstacle(ctx, s)
	if why == nil && older != nil {
		if why = r.TracingDrawback(ctx, older); why != nil {
			why = fmt.Errorf("in the base, %w", why)
		}
	}
	r.Simulated = why == nil
	if why == nil {
		r.skip("data races", capability.Lack{Reason: "tracing can't produce them", Remedy: "also hunt with --simulate=false"})
	} else if ctx.Err() == nil {
		a.announceRealTime(r, why.Error())
	}
}

// giveUpSimulation has a hunt run in real time, because its store's simulation couldn't be built.
func (a *app) giveUpSimulation(r *running, why error) {
	r.Simulated = false
	a.announceRealTime(r, strings.TrimPrefix(shown(why), "whitewater: "))
	if !errors.Is(why, simulation.ErrImpossible) {
		r.skip("simulated time", simulationLack(why))
	}
}

func (a *app) announceRealTime(r *running, why string) {
	fmt.Fprintf(a.unlessSilent(r), "whitewater: hunting in real time: %s\n", why)
}

// simulationLack returns why a simulation couldn't be built, without the compiler's output.
func simulationLack(why error) capability.Lack {
	if failed, ok := errors.AsType[*cluster.EnvironmentError](why); ok && failed.Err != nil {
		why = failed.Err
	}
	firstLine, _, _ := strings.Cut(why.Error(), "\n")
	return capability.Lack{Reason: firstLine}
}

// tracedHuntObstacle returns why a hunt that would need the tracer runs in real time by default, or nil. It may run the store briefly.
func (r *running) tracedHuntObstacle(ctx context.Context, base *scenarios.Scenario) error {
	if huntStore(r.Root).ContinuesInRealTime(huntTarget(base), base.Seed) {
		return errors.New("the stored hunt that this command may resume wasn't simulated; --simulate starts a traced one")
	}
	return r.TracingDrawback(ctx, base)
}

// untraceable is the error of a hunt that has chosen tracing by itself, and whose store then did something that can't be traced.
type untraceable struct {
	reason string
	seed   uint64
	left   time.Duration // of the budget; 0 = it has no limit
}

func (u *untraceable) Error() string { return u.reason }

// leaveTracing returns the error with which a hunt that has ended asks for one in real time, or nil. A hunt that couldn't be saved doesn't
// ask, so that its outcome reports the problem.
func leaveTracing(ctx context.Context, h *hunt.Hunt, opts hunt.Options, o campaign.Outcome) error {
	u := &untraceable{reason: h.Untraceable(), seed: h.Progress().Seed}
	if opts.Left != nil {
		u.left = max(0, opts.Left()-opts.Overtime)
	}
	over := ctx.Err() != nil || opts.Left != nil && u.left == 0
	if u.reason == "" || over || o.Problem != nil {
		return nil
	}
	u.reason, _, _ = strings.Cut(u.reason, "\n")
	return u
}
