package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/compare"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// baseFlags are the flags with which bench compares two builds.
type baseFlags struct {
	cmd       *cobra.Command
	base      *string
	tolerance *string
	claims    []string // about the difference
}

func addBase(cmd *cobra.Command) *baseFlags {
	return &baseFlags{
		cmd:       cmd,
		base:      cmd.Flags().String("base", "", "also build this Git revision, release, or directory, and compare with it (exit 3: slower, 4: undecided)"),
		tolerance: toleranceFlag(cmd),
	}
}

// check refuses the flags that don't fit.
func (c *baseFlags) check() error {
	if *c.base == "" {
		return refuse(c.cmd, "needs --base", "tolerance")
	}
	return given(c.cmd, "cannot be used with --base", "find-max", "until-fail", "endpoints", "load")
}

// mayCompare reports whether a flag is a claim about a difference in a command that has --base, which may still follow.
func (v *overrideValue) mayCompare(text string) bool {
	_, err := claims.ParseDifference(text)
	return err == nil && v.path == "claims" && v.o.cmd != nil && v.o.cmd.Flags().Lookup("tolerance") != nil
}

// adapt leaves out the claims of a scenario that is compared, and has it test the checkout of etcd in which the command is called.
func (c *baseFlags) adapt(r *running, s *scenarios.Scenario) {
	if *c.base == "" {
		return
	}
	if len(s.Claims) > 0 {
		r.note(fmt.Sprintf("the claims of %s were left out, because only the difference counts with --base", s.Name))
	}
	s.Claims = nil
	useCheckout(&s.Target)
}

// A comparison that isn't decided ends after this time, unless --budget or --repeat says otherwise. Builds don't count.
const countedBudget, timedBudget = 5 * time.Minute, 15 * time.Minute

// compareBuilds measures a scenario with the base and with the new build, in turn, until the comparison is decided.
func (a *app) compareBuilds(parent context.Context, r *running, c *baseFlags, rep *repeating, s *scenarios.Scenario) (err error) {
	v := &versus{least: compare.LeastRuns, allow: *r.out.allow, budget: *rep.budget}
	if v.tolerance, err = toleranceOf(c.cmd, *c.tolerance); err != nil {
		return err
	}
	if v.claims, err = differenceClaims(c.claims); err != nil {
		return err
	}
	if i := slices.IndexFunc(v.claims, func(c claims.Claim) bool { return c.Metric.Counted != r.sim.on }); i >= 0 {
		return usagef("--claim %q: with --simulate, claims are about work, such as 'work.instructions < +2%%'; without it, about anything else", c.claims[i])
	}
	if err := v.limit(c.cmd, *rep.times, r.sim.on); err != nil {
		return err
	}
	return a.campaign(parent, r, func(ctx context.Context, loop campaign.Campaign, _ *interrupts) error {
		if err := a.prepareSides(ctx, r, v, s, *c.base); ctx.Err() != nil {
			return exit(cmp.Or(loop.Signal(), reports.ExitInterrupt))
		} else if err != nil {
			return err
		}
		r.useAllProcessors(&loop)
		v.began = time.Now()
		o, err := loop.Conduct(ctx, v)
		if err != nil {
			return err
		}
		defer a.browse(r.out, v.page)
		v.result.Warnings = append(v.result.Warnings, r.allNotes()...)
		clear(r.notes) // they are part of the comparison now
		o.Problem = v.store()
		o.Text, o.Markdown, o.Document = v.text(), v.written(compare.WriteMarkdown), json.RawMessage(v.written(compare.WriteJSON))
		return a.endWith(r, o, v)
	})
}

// prepareSides finds the base, and builds both sides.
func (a *app) prepareSides(ctx context.Context, r *running, v *versus, s *scenarios.Scenario, name string) error {
	harness.DrawSeed(s) // both sides get the same seeds
	v.sides[newSide] = s
	base, err := baseOf(ctx, s, name)
	if err != nil {
		return err
	}
	v.sides[baseSide], v.title = base.scenario, base.title
	r.titles = map[string]string{"base": "base: " + v.title, "new": "new: " + r.targetName(s)}
	for i, side := range v.sides {
		if err := a.buildSide(ctx, r, side); err != nil && i == baseSide {
			return &ended{codeOf(err), fmt.Errorf("--base %s: %w", name, err)}
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (a *app) buildSide(ctx context.Context, r *running, s *scenarios.Scenario) error {
	described, err := storeOf(s)
	switch {
	case err != nil || a.carryOut != nil:
		return err
	case r.sim.on:
		if err := canSimulate(s); err != nil {
			return err
		}
		return simulationError(ctx, r.sim.simulator.Build(ctx, simulation.Config{Scenario: s, Target: described, Store: *r.root}))
	}
	if err := errors.Join(a.buildCheckout(ctx, &s.Target, r.silent()), a.provide(ctx, s, r.silent())); err != nil || described == nil {
		return err
	}
	if err := harness.Provide(ctx, described); err != nil {
		return environment(err)
	}
	if described.Simulate.Server != "" && described.Built.Server == "" {
		r.note(fmt.Sprintf("%s of %s exists, so it wasn't built again", described.Command[0], s.Target.Name))
	}
	return nil
}
