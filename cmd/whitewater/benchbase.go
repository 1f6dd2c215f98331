package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/basebuild"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/pairedruns"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// baseFlags are the flags with which bench compares two builds.
type baseFlags struct {
	cmd       *cobra.Command
	base      *string
	tolerance *string
	claims    []string          // about the difference
	skipped   []scenarios.Claim // the scenario's own
}

func addBase(cmd *cobra.Command) *baseFlags {
	return &baseFlags{
		cmd:       cmd,
		base:      cmd.Flags().String("base", "", "also build this Git revision, release, directory, or target file, and compare with it (exit 3: slower, 4: undecided)"),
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
		r.note(fmt.Sprintf("the claims of %s were skipped: they are absolute thresholds, so --base compares their metrics instead", s.Name))
	}
	c.skipped, s.Claims = s.Claims, nil
	basebuild.UseCheckout(&s.Target)
}

// A comparison that isn't decided ends after this time, unless --budget or --repeat says otherwise. Builds don't count.
const countedBudget, timedBudget = 5 * time.Minute, 15 * time.Minute

// compareBuilds measures a scenario with the base and with the new build, in turn, until the comparison is decided.
func (a *app) compareBuilds(parent context.Context, r *running, c *baseFlags, rep *repeating, s *scenarios.Scenario) (err error) {
	v := &pairedruns.Builds{Allow: *r.out.allow, Budget: *rep.budget, Skipped: c.skipped}
	if v.Tolerance, err = toleranceOf(*c.tolerance); err != nil {
		return err
	}
	if v.Claims, err = differenceClaims(c.claims); err != nil {
		return err
	}
	if i := slices.IndexFunc(v.Claims, func(c claims.Claim) bool { return c.Metric.Counted != r.Simulated && !c.Metric.Timeless }); i >= 0 {
		return usagef("--claim %q: with --simulate, claims must use work metrics, such as 'work.instructions < +2%%'; without it, they must use other metrics", c.claims[i])
	}
	switch {
	case *rep.times != 1: // a single pair could decide nothing
		if v.Pairs, err = *rep.times, checkRepeat(*rep.times); err != nil {
			return err
		}
	case r.Simulated:
		v.Budget = cmp.Or(v.Budget, countedBudget)
	default:
		v.Budget = cmp.Or(v.Budget, timedBudget)
	}
	return a.campaign(parent, r, func(ctx context.Context, loop campaign.Campaign, _ *interrupts) error {
		if err := a.prepareSides(ctx, r, v, s, *c.base); ctx.Err() != nil {
			return exit(cmp.Or(loop.Signal(), reports.ExitInterrupt))
		} else if err != nil {
			return err
		}
		r.useAllProcessors(&loop)
		if o, err := loop.Conduct(ctx, v); v.Result == nil {
			return cmp.Or(err, exit(o.Exit))
		}
		v.Result.Warnings = append(v.Result.Warnings, r.notes.take()...)
		o := v.Present(a.layout(r))
		defer a.browse(r.out, v.Page)
		return a.endWith(r, o, comparedBuilds{v})
	})
}

// comparedBuilds implements several.
type comparedBuilds struct{ *pairedruns.Builds }

// Runs only has the comparison, because a violation of the base isn't the change's fault.
func (c comparedBuilds) Runs() []*reports.Summary {
	return []*reports.Summary{verdictAlone("bench", c.Result.Exit, c.Result.Reason)}
}

// Report returns the path of the page.
func (c comparedBuilds) Report() string { return c.Page }

// prepareSides finds the base, and builds both sides.
func (a *app) prepareSides(ctx context.Context, r *running, v *pairedruns.Builds, s *scenarios.Scenario, name string) error {
	harness.DrawSeed(s) // both sides get the same seeds
	pair, err := basebuild.Find(ctx, r.Runner, s, name)
	if err != nil {
		return err
	}
	v.Sides, v.Title = [2]*scenarios.Scenario{pair.Base, s}, pair.Title
	r.titles = map[string]string{"base": "base: " + v.Title, "new": "new: " + r.targetName(s)}
	if a.carryOut == nil {
		err = pair.Build(ctx)
	}
	r.note(pair.Warnings...)
	return err
}
