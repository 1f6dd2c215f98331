package main

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/basebuild"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// gateBudget is the default budget of a hunt that judges a change.
const gateBudget = 10 * time.Minute

// gateFlags applies what --base means for the other flags of a hunt.
func (r *running) gateFlags(cmd *cobra.Command, budget *time.Duration, programs bool) error {
	base, _ := cmd.Flags().GetString("base")
	untilFail, _ := cmd.Flags().GetBool("until-fail")
	sameAnswers, _ := cmd.Flags().GetBool("same-answers")
	switch {
	case sameAnswers && base == "":
		return usagef("--same-answers would have no effect: it needs --base")
	case sameAnswers && !programs:
		return usagef("--same-answers would have no effect: this hunt has no programs; add --programs also")
	case base == "":
		return nil
	}
	if untilFail && !sameAnswers {
		return usagef("--until-fail would have no effect: with --base, the search always stops at the first bug that the change introduced; " +
			"with --same-answers, --until-fail stops it at the first changed response")
	}
	if !cmd.Flags().Changed("budget") {
		*budget = gateBudget
	}
	return nil
}

// prepareGate chooses the kind of time unless that is chosen, and finds out how the build of a scenario differs from the one that --base
// names. The caller must close the result.
func (a *app) prepareGate(ctx context.Context, r *running, s *scenarios.Scenario, name string, chosen bool) (*basebuild.Proposal, error) {
	pair, err := basebuild.Find(ctx, r.Runner, s, name)
	if err != nil {
		return nil, err
	}
	r.note(pair.Warnings...)
	baseHasSource, hasSource := pair.HaveSource()
	switch {
	case baseHasSource != hasSource: // a traced run and a simulated one differ in more than their builds
		const why = "only one of the two builds can be simulated from Go source"
		if r.Simulated {
			return nil, usagef("--base %s: %s; compare them with --simulate=false", name, why)
		}
		if !chosen {
			a.announceRealTime(r, why)
		}
	case hasSource && (r.Simulated || r.maySimulate(chosen)):
		r.Simulated = true
		proposal, err := pair.FromSource(ctx)
		if err == nil && !proposal.Identical {
			err = r.Build(ctx, calm(*s))
		}
		if err == nil || chosen || ctx.Err() != nil {
			return proposal, err
		}
		a.giveUpSimulation(r, err)
	case r.maySimulate(chosen):
		if err := pair.CheckBuildOutput(); err != nil { // the choice would try to run it
			return nil, err
		}
		a.chooseTracing(ctx, r, s, pair.Base)
	}
	proposal, err := pair.FromFiles(ctx)
	if err == nil {
		r.note(proposal.Warnings...)
	}
	return proposal, err
}

// addBuilds tells a hunt which build it has, and builds the base of its change. proposal may be nil.
func (r *running) addBuilds(ctx context.Context, opts *hunt.Options, s *scenarios.Scenario, proposal *basebuild.Proposal) (err error) {
	if proposal == nil {
		if r.Simulated {
			opts.Build = basebuild.Identify(ctx, r.Runner, s)
		}
		return nil
	}
	opts.Gate, proposal.Code = &proposal.Gate, opts.Code
	if proposal.NotAimed == "" {
		opts.Build = proposal.New.Sum()
	}
	if proposal.BaseCode, err = r.codeOf(ctx, proposal.Pair.Base); err == nil {
		err = proposal.GreetBase(ctx)
	}
	return proposal.Pair.InBase(err)
}

// checkBaseStarts runs the base briefly. If it couldn't start at all, the change would be blamed for every old bug, as it is for one in a
// feature that the base lacks.
func (r *running) checkBaseStarts(ctx context.Context, c campaign.Campaign, pair *basebuild.Pair) error {
	cfg, err := r.Simulation(pair.Base)
	if err != nil {
		return pair.InBase(err)
	}
	quiet := *r.quiet
	*r.quiet = true
	result := campaign.Result{Job: campaign.Job{Scenario: calmAndShort(cfg), Fleeting: true}}
	result.Summary, result.Err = c.Run(ctx, result.Job)
	*r.quiet = quiet
	if result.Err != nil {
		return pair.InBase(result.Err)
	}
	for _, trouble := range gate.Troubles(result) {
		if trouble.Kind == blame.NoStart {
			return pair.InBase(failure.Environment(fmt.Errorf("the base doesn't start, so nothing can be compared with it: %s", trouble.Reason)))
		}
	}
	return store.Remove(filepath.Join(r.Root, result.Summary.Meta.Run))
}

func calmAndShort(cfg simulation.Config) *scenarios.Scenario {
	s := simulation.ShortScenario(cfg)
	s.Load.Duration, s.Faults.At = time.Second, nil
	return s
}
