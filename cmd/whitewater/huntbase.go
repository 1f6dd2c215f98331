package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/basebuild"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/scenarios"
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
	if cmd.Flags().Changed(simulateFlag) && !r.Simulated {
		return usagef("--simulate=false can't be combined with --base: only a simulation shows which lines have run")
	}
	if untilFail && !sameAnswers {
		return usagef("--until-fail would have no effect: with --base, the search always stops at the first bug that the change introduced; " +
			"with --same-answers, --until-fail stops it at the first changed response")
	}
	if !cmd.Flags().Changed("budget") {
		*budget = gateBudget
	}
	r.Simulated = true
	return nil
}

// changeSince finds out how the build of a scenario differs from the one that --base names. The caller must close the result.
func (r *running) changeSince(ctx context.Context, s *scenarios.Scenario, name string) (*basebuild.Proposal, error) {
	pair, err := basebuild.Find(ctx, r.Runner, s, name)
	if err != nil {
		return nil, err
	}
	r.note(pair.Warnings...)
	return pair.Proposal(ctx)
}

// addBuilds tells a simulated hunt which build it has, and builds the base of its change. proposal may be nil.
func (r *running) addBuilds(ctx context.Context, opts *hunt.Options, s *scenarios.Scenario, proposal *basebuild.Proposal) (err error) {
	if proposal == nil {
		opts.Build = basebuild.Identify(ctx, r.Runner, s)
		return nil
	}
	opts.Gate, opts.Build, proposal.Code = &proposal.Gate, proposal.New.Sum(), opts.Code
	if proposal.BaseCode, err = r.codeOf(ctx, proposal.Pair.Base); err == nil {
		err = proposal.GreetBase(ctx)
	}
	return proposal.Pair.InBase(err)
}
