package main

import (
	"context"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/selftest"
)

func selftestCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "selftest [NAME...]",
		Short: "Test the checks themselves, with planted bugs",
		Long: "Test whether the checks find known errors, and show which check found each one. There are three kinds: negative controls\n" +
			"(scenarios on a real cluster that must find a violation), planted bugs in an in-memory store, and valid histories\n" +
			"with one error planted in each. Exits 4 if a planted bug was missed.",
	}
	r := addRunning(cmd)
	withhold(cmd, eachHasItsOwn, ofOneRun...)
	withhold(cmd, "it only checks whether the planted bugs are found", "allow", "no-claims")
	real := cmd.Flags().Bool("controls", true, "run the negative controls: scenarios on a real cluster that must find a violation")
	bugs := cmd.Flags().Bool("bugs", true, "look for the planted bugs of the in-memory store")
	mutated := cmd.Flags().Bool("mutations", true, "check valid histories with one error planted in each")
	length := durationFlag(cmd, "duration", 15*time.Second, "duration of each run that looks for a planted bug (at most three runs per bug)")
	parallel := cmd.Flags().Int("parallel", 8, "number of planted bugs to look for in parallel")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *parallel < 1 || *length <= 0 {
			return usagef("--parallel %d --duration %v: both must be above 0", *parallel, *length)
		}
		if err := refuse(cmd, "cannot be used with --bugs=false", "parallel", "duration"); err != nil && !*bugs {
			return err
		}
		return a.campaign(cmd.Context(), r, func(ctx context.Context, c campaign.Campaign, i *interrupts) error {
			opts := selftest.Options{Names: args, Controls: *real, Bugs: *bugs, Mutations: *mutated, Duration: *length, Log: a.err, Load: load}
			if opts.Bugs {
				temp, err := i.tempDir("whitewater-selftest-*")
				if err != nil {
					return environment(err)
				}
				defer os.RemoveAll(temp)
				opts.Temp = temp
			}
			trials, err := selftest.New(opts)
			if err != nil {
				return usage(err)
			}
			c.Parallel = *parallel
			return a.conduct(ctx, c, trials, r)
		})
	}
	return cmd
}
