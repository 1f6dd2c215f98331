package main

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/search/study"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// repetitionFlags are the flags of shrink that only take effect if it repeats the run.
var repetitionFlags = []string{simulateFlag, "attempts", "budget", "keep", "metrics-addr"}

func shrinkCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "shrink [RUN]",
		Short: "Reduce a violation to the fewest operations and faults that reproduce it",
		Long: "Check a stored run again and print, for each failed check, the smallest set of operations that proves the violation.\n" +
			"Exits 4 if there is no violation.\n\n" +
			"Then repeat the run on a new cluster on this machine, with fewer and fewer faults, script lines, and settings, as long as\n" +
			"the same bug reproduces. Timing differs between runs, so each smaller scenario gets several attempts. The result is saved\n" +
			"as a regression test, finding.yaml, with its failure rate across seeds. Further runs show which faults, file systems, and\n" +
			"settings the bug needs.\n\n" +
			"--schedule=false only prints the proof. A history file, a run on an existing cluster, or a real-time run whose server a Go\n" +
			"test has built is never repeated, so it only gets the proof, too.\n\n" +
			"For a simulated run, or with --simulate, also make the load smaller, if possible down to an explicit list of\n" +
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
	schedule := cmd.Flags().Bool("schedule", true, "repeat the run with fewer faults, and save the result as a regression test; false = only print the proof")
	attempts := cmd.Flags().Int("attempts", 3, "number of runs in which each smaller schedule may reproduce the violation before it is discarded")
	budget := durationFlag(cmd, "budget", 0, "stop the search after this time, and keep the smallest run so far")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if !*schedule {
			if err := refuse(cmd, "can't be combined with --schedule=false, which doesn't repeat the run", repetitionFlags...); err != nil {
				return err
			}
		}
		if r.out.format.value == "json" {
			return usagef("-o json: not available for shrink; the run's directory has its counterexamples, and --json FILE writes the verdict")
		}
		if imported, err := a.shrinkImported(cmd, args, *schedule); imported || err != nil {
			return err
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
		if err := a.printProof(sum, "run "+run.ID()); err != nil || !*schedule {
			return err
		}
		if why := unrepeatable(run, sum); why != "" {
			return a.proofOnly(cmd, why)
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
				return fmt.Errorf("%w\n   to print the proof without repeating the run, add --schedule=false", err)
			}
			return a.endWith(r, o, nil)
		})
	}
	return cmd
}

// shrinkImported prints the proof for a file that check would import, and reports whether the argument is one.
func (a *app) shrinkImported(cmd *cobra.Command, args []string, repeats bool) (imported bool, err error) {
	check := &cobra.Command{} // only that command has the flags of imports
	check.SetContext(cmd.Context())
	defaults := addForeignFlags(check)
	defer func() { defaults.close() }() // the import sets it
	h, err := a.foreign(args, defaults)
	if h == nil || err != nil {
		return false, err
	}
	s := scenarios.Default()
	sum, err := a.checkForeign(cmd.Context(), h, s, nil, followup.CheckCommands(escape.Shell(args[0]), s, s))
	if err != nil {
		return true, err
	}
	if err := a.printProof(sum, args[0]); err != nil || !repeats {
		return true, err
	}
	return true, a.proofOnly(cmd, args[0]+" is only a history: it has no scenario to repeat")
}

// printProof prints the counterexamples of a violation, or returns an error if the subject has none.
func (a *app) printProof(sum *reports.Summary, subject string) error {
	if checker.Overall(sum.Checks) != checker.Fail {
		return failure.WithCode(reports.ExitUnknown, fmt.Errorf("%s has no violation: there is nothing to shrink", subject))
	}
	smallest(a.out, sum)
	return nil
}

// unrepeatable says why shrink can't repeat a run; "" = it can.
func unrepeatable(run *store.Run, sum *reports.Summary) string {
	switch {
	case run.Bare():
		return run.ID() + " is only a history: it has no scenario to repeat"
	case followup.Read(run).Elsewhere != "" || sum.Meta.Origin == "existing":
		return "run " + run.ID() + " used an existing cluster, and shrink only repeats runs on clusters that it starts itself"
	}
	return needsGoTest(run)
}

// proofOnly ends the command for a run that can't be repeated. That is only an error if a flag has asked for repetitions.
func (a *app) proofOnly(cmd *cobra.Command, why string) error {
	if typed(cmd, "schedule") {
		return usagef("--schedule can't be used: %s", why)
	}
	if err := refuse(cmd, "can't be used: "+why, repetitionFlags...); err != nil {
		return err
	}
	fmt.Fprintf(a.err, "whitewater: only the proof was printed: %s\n", why)
	return nil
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
