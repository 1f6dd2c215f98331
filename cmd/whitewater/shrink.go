package main

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/search/study"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/reports"
)

func shrinkCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "shrink [RUN]",
		Short: "Reduce a violation to the fewest operations and faults that reproduce it",
		Long: "Check a stored run again and print, for each failed check, the smallest set of operations that proves the violation.\n\n" +
			"With --schedule, also repeat the run with fewer and fewer faults, script lines, and settings, as long as the same bug\n" +
			"reproduces. Timing differs between runs, so each smaller scenario gets several attempts. The result is saved as a\n" +
			"regression test, finding.yaml, with its failure rate across seeds. Further runs show which faults, file systems, and\n" +
			"settings the bug needs. Exits 4 if there is no violation.\n\n" +
			"With --simulate, or --schedule for a simulated run, also make the load smaller, if possible down to an explicit list of\n" +
			"requests. If that list needs no faults and no special timing, it is also written as a Go test that doesn't depend on\n" +
			"Whitewater. Experiments then search for the root cause: a line at which a goroutine must pause, the moment after which\n" +
			"the violation is unavoidable, or the work that a crash must interrupt (docs/CAUSES.md).",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeRuns,
	}
	r := addRunning(cmd)
	r.addSimulate(cmd)
	withhold(cmd, eachHasItsOwn, ofOneRun...)
	withhold(cmd, "it only checks whether the violation reproduces", "allow", "no-claims")
	schedule := cmd.Flags().Bool("schedule", false, "also repeat the run with fewer faults, and save the result as a regression test")
	attempts := cmd.Flags().Int("attempts", 3, "number of runs in which each smaller schedule may reproduce the violation before it is discarded")
	budget := durationFlag(cmd, "budget", 0, "stop the search after this time, and keep the smallest run so far")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		repeats := *schedule || r.Simulated
		if err := refuse(cmd, "needs --schedule or --simulate, which repeat the run", "attempts", "budget", "keep", "metrics-addr"); err != nil && !repeats {
			return err
		}
		if r.out.format.value == "json" {
			return usagef("-o json: not available for shrink; the run's directory has its counterexamples, and --json FILE writes the verdict")
		}
		run, err := a.open(r.Root, args)
		if err != nil {
			return err
		}
		s, err := storedScenario(run)
		if err != nil {
			return err
		}
		sum, err := a.recheck(cmd.Context(), run, s, checking{})
		if err != nil {
			return err
		}
		if checker.Overall(sum.Checks) != checker.Fail {
			return failure.WithCode(reports.ExitUnknown, fmt.Errorf("run %s has no violation: there is nothing to shrink", run.ID()))
		}
		smallest(a.out, sum)
		if !repeats {
			return nil
		}
		if run.Bare() {
			return usagef("--schedule: %s is only a history: it has no scenario to repeat", run.ID())
		}
		if err := ownCluster(run); err != nil {
			return err
		}
		stored, err := harness.Open(cmd.Context(), run)
		if err != nil {
			return environment(err)
		}
		r.followStored(cmd, run)
		return a.campaign(cmd.Context(), r, func(ctx context.Context, c campaign.Campaign, _ *interrupts) error {
			code, err := r.codeOf(ctx, s)
			if err != nil {
				return cmp.Or(exit(c.Signal()), err)
			}
			single := study.OfRun(run.Path(), s, stored.Schedule, sum, *attempts, study.Options{
				Root: r.Root, Simulated: r.Simulated, Code: code, Profile: r.profileOf(s)(sum.Meta.Version), Left: timeLeft(*budget),
				BlackBox: r.Traced(s).Server, FromRealTime: r.Simulated && !simulation.Simulated(run),
			})
			progress := a.statusLine(r)
			progress.Begin("shrinking " + run.ID() + "; that takes a few minutes, and Ctrl-C keeps the smallest run so far")
			single.Show, *r.quiet = progress.Show, true // there are up to hundreds of short runs
			c.Timeout = *budget
			if r.Simulated && *budget == 0 { // a busy machine then gets as many experiments as an idle one
				c.Clock = r.Simulator.Spent
			}
			o, err := c.Conduct(ctx, single)
			progress.End()
			if err != nil {
				return err
			}
			return a.endWith(r, o, nil)
		})
	}
	return cmd
}

// smallest prints the counterexamples, as the checks shrank them.
func smallest(w io.Writer, sum *reports.Summary) {
	for _, c := range sum.Counterexamples {
		fmt.Fprintf(w, "%s, %s: %d of %d operations\n", c.Check, c.Name, len(c.Ops), max(c.Of, len(c.Ops)))
		for _, op := range c.Ops {
			fmt.Fprintf(w, "  %s\n", sum.LineOf(c, op))
		}
		fmt.Fprintf(w, "  %s: %s\n", c.Title, c.Why)
	}
}
