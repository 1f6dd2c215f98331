package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/internal/search/specimens"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
)

func specimensCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "specimens",
		Short: "Reproduce known bugs in etcd releases",
		Long: "A specimen is a known bug in an etcd release, with a built-in scenario that reproduces it. Use specimens to see which\n" +
			"bugs Whitewater finds on your machine, and how quickly.",
	}
	cmd.AddCommand(specimensList(a), specimensRun(a), specimensTable(a))
	return cmd
}

func specimensList(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "list", Short: "List the specimens", Args: cobra.NoArgs}
	format := wordFlag(cmd, "output", "o", "output format", "text", "json")
	cmd.RunE = func(*cobra.Command, []string) error {
		if format.value == "json" {
			type line struct {
				ID       string `json:"id"`
				Title    string `json:"title"`
				URL      string `json:"url"`
				Release  string `json:"release"`
				FixedIn  string `json:"fixed_in"`
				Scenario string `json:"scenario"`
			}
			lines := []line{}
			for _, b := range known.Reported() {
				lines = append(lines, line{ID: b.ID(), Title: b.Title, URL: b.URL(),
					Release: b.Specimen.Bad, FixedIn: b.FixedFor(b.Specimen.Bad), Scenario: b.Specimen.Scenario})
			}
			return layout.JSON(a.out, lines)
		}
		rows := [][]string{{"ID", "RELEASE", "FIXED IN", "SCENARIO", "BUG"}}
		for _, b := range known.Reported() {
			rows = append(rows, []string{b.ID(), b.Specimen.Bad, cmp.Or(b.FixedFor(b.Specimen.Bad), "open"), b.Specimen.Scenario, b.Title})
		}
		fmt.Fprint(a.out, layout.Columns(rows))
		return nil
	}
	return cmd
}

func specimensRun(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "run ID...|all",
		Short: "Search for bugs in the releases that have them, and compare with the releases that fixed them",
		Long: "Run a specimen's scenario on the release with the bug and on the fixed release in turn, each time with a new seed, until the\n" +
			"bug is found or the budget is spent. The fixed release, if there is one, runs at least once.\n\n" +
			"The time to find a bug is the time that the release with the bug was running. Each search is added to specimens.jsonl in the\n" +
			"store, from which `specimens table` makes a table. With --simulate, times and the budget are CPU time, and the file is\n" +
			"specimens-simulated.jsonl. Exit codes: 0 = all were found, 4 = some were not, 1 = a fixed release has the bug, too.",
		Args: cobra.MinimumNArgs(1),
	}
	r := addRunning(cmd)
	r.addSimulate(cmd)
	withhold(cmd, eachHasItsOwn, ofOneRun...)
	withhold(cmd, "it only checks whether the bugs are found", "allow", "no-claims")
	budget := durationFlag(cmd, "budget", 10*time.Minute, "give up a search after this time")
	times := cmd.Flags().Int("repeat", 1, "number of searches for each bug")
	seed := cmd.Flags().Uint64("seed", 0, "seed of the first run, incremented for each further run; 0 = random")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		bugs, err := parseSpecimens(args)
		if err != nil {
			return err
		}
		if err := checkRepeat(*times); err != nil {
			return err
		}
		searches, err := specimens.New(specimens.Options{
			Bugs: bugs, Repeat: *times, Seed: *seed, Budget: *budget, Store: r.Root, Program: program(), Load: load,
			Simulated: r.Simulated,
			Show:      func(o campaign.Outcome) error { return a.showOutcome(r.out, o) },
		})
		if err != nil {
			return err
		}
		return a.campaign(cmd.Context(), r, func(ctx context.Context, c campaign.Campaign, _ *interrupts) error {
			c.Prepare = func(ctx context.Context, job campaign.Job) error { return a.buildRelease(ctx, r, job) }
			if r.Simulated {
				c.Clock = r.Simulator.Spent
			}
			return a.conduct(ctx, c, searches, r)
		})
	}
	return cmd
}

// parseSpecimens finds the bugs that a command names.
func parseSpecimens(args []string) (bugs []*known.Bug, err error) {
	var ids []string
	for _, b := range known.Reported() {
		ids = append(ids, b.ID())
	}
	if slices.Contains(args, "all") {
		args = ids
	}
	for _, arg := range args {
		b, ok := known.Find(arg)
		if !ok {
			return nil, usagef("unknown specimen %q; allowed: all, %s", arg, strings.Join(ids, ", "))
		}
		bugs = append(bugs, b)
	}
	return bugs, nil
}

func specimensTable(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "table [FILE]",
		Short: "Summarize recorded searches in a Markdown table",
		Args:  cobra.MaximumNArgs(1),
	}
	root := storeFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		path := filepath.Join(*root, specimens.File)
		if len(args) > 0 {
			if err := refuse(cmd, "cannot be used with a file", "store"); err != nil {
				return err
			}
			path = args[0]
		}
		all, err := specimens.Read(path)
		if err != nil {
			return usage(err)
		}
		return specimens.WriteTable(a.out, all)
	}
	return cmd
}
