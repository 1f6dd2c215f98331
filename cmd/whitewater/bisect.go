package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/search/bisection"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

func bisectCommand(a *app) *cobra.Command {
	flags := newOverrides(names())
	cmd := &cobra.Command{
		Use:   "bisect SCENARIO --good VERSION --bad VERSION",
		Short: "Find the etcd release that introduced or fixed a bug, or became slower",
		Long: "Run a scenario with the etcd releases between a good and a bad one, and find the release in which a violation appeared or\n" +
			"disappeared. The good release may be older or newer than the bad one. With --claim, find the release in which the\n" +
			"claim was first missed.\n\n" +
			"The search is for one bug: the first violation that the bad release has. Other bugs don't count. To choose another\n" +
			"violation, use --check or --finding.\n\n" +
			"A bug may occur only in some runs. Each release is therefore repeated until a statistical test is confident, and the\n" +
			"result comes with the remaining probability of error. A run with the verdict UNKNOWN counts as neither good nor bad.\n\n" +
			"The same command continues an interrupted search from the stored runs. Exits 4 if no release was found.",
		Example: "  whitewater bisect watch-chaos --bad 3.5.12 --good 3.5.21 --finding unreliable\n" +
			"  whitewater bisect bench-reads --good 3.5.21 --bad 3.6.8 --claim 'read.p99 < 25ms'",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeScenarios,
	}
	flags.addAll(cmd, without(runner.Flags, "target", "etcd", "binary", "expect"))
	r := addRunning(cmd)
	r.addSimulate(cmd)
	withhold(cmd, eachHasItsOwn, ofOneRun...)
	withhold(cmd, "UNKNOWN runs count as neither good nor bad", "allow")
	must(cmd.Flags().MarkHidden("no-claims")) // the scenario's claims never count here
	good := cmd.Flags().String("good", "", "etcd release without the bug")
	bad := cmd.Flags().String("bad", "", "etcd release with the bug")
	checks := cmd.Flags().StringSlice("check", nil, "count only violations of this check; may be repeated")
	finding := cmd.Flags().String("finding", "", "count only violations whose description contains this text")
	wrong := cmd.Flags().Float64("error", .05, "accepted probability of a wrong result")
	most := cmd.Flags().Int("max-runs", 40, "maximum number of runs of one release")
	budget := durationFlag(cmd, "budget", 0, "time after which no new run starts")
	fresh := cmd.Flags().Bool("fresh", false, "start over, and ignore the runs of an earlier search")
	must(cmd.RegisterFlagCompletionFunc("check", cobra.FixedCompletions(names().Checks, cobra.ShellCompDirectiveNoFileComp)))
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		ends, err := goodAndBad(*good, *bad)
		if err != nil {
			return err
		}
		if *wrong < .0001 || *wrong > .4 || *most < 1 {
			return usagef("--error %g --max-runs %d: expected an error from 0.0001 to 0.4, and at least 1 run", *wrong, *most)
		}
		if r.out.format.value == "markdown" {
			return usagef("-o markdown: not available for bisect; allowed: text, json")
		}
		*r.noClaims = true
		s, err := r.scenario(flags, args[0])
		if err != nil {
			return err
		}
		opts := bisection.Options{
			Scenario: s, Good: ends[0], Bad: ends[1], Symptom: bisection.Symptom{Checks: *checks, Finding: *finding},
			Error: *wrong, MaxRuns: *most, Store: r.Root, Fresh: *fresh, Simulated: r.Simulated,
		}
		return a.bisect(cmd.Context(), r, opts, *budget)
	}
	return cmd
}

// goodAndBad reads the good and the bad release.
func goodAndBad(good, bad string) (ends [2]releases.Version, err error) {
	for i, f := range []struct{ name, value string }{{"good", good}, {"bad", bad}} {
		if f.value == "" {
			return ends, usagef("--%s is missing: expected an etcd release, such as 3.5.12", f.name)
		}
		if ends[i], err = releases.Parse(f.value); err != nil {
			return ends, usagef("--%s: %w", f.name, err)
		}
	}
	if ends[0] == ends[1] {
		return ends, usagef("--good and --bad are both %s: expected two different releases", ends[0])
	}
	return ends, nil
}

// bisect carries out a search with clusters of etcd.
func (a *app) bisect(parent context.Context, r *running, opts bisection.Options, budget time.Duration) error {
	if err := opts.Symptom.Complete(opts.Scenario, names().Checks); err != nil {
		return usage(err)
	}
	opts.Log = io.Discard
	if r.out.format.value == "text" {
		opts.Log = escape.Lines(a.out)
	}
	b, err := bisection.Open(opts)
	if err != nil {
		return err
	}
	return a.campaign(parent, r, func(ctx context.Context, c campaign.Campaign, _ *interrupts) error {
		available, err := releases.Available(ctx)
		if err != nil {
			cache, _ := releases.User()
			available, _ = cache.List()
			fmt.Fprintf(a.err, "whitewater: %v\nwhitewater: only releases that have already been built are tested\n", err)
		}
		b.Begin(available)
		c.Budget = budget
		c.Prepare = func(ctx context.Context, job campaign.Job) error {
			if err := a.buildRelease(ctx, r, job); err != nil {
				return &bisection.Unbuilt{Err: err}
			}
			return nil
		}
		return a.conduct(ctx, c, b, r)
	})
}
