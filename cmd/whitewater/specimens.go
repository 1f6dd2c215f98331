package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker/known"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func specimensCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "specimens",
		Short: "Find known bugs of released etcd versions again",
		Long: "Each specimen is a bug of a released etcd version that a built-in scenario finds: with them, you can see what Whitewater finds\n" +
			"on your machine, and how soon.",
	}
	cmd.AddCommand(specimensList(a), specimensRun(a), specimensTable(a))
	return cmd
}

func specimensList(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "list", Short: "List the specimens", Args: cobra.NoArgs}
	output := wordFlag(cmd, "output", "o", "output format", "text", "json")
	cmd.RunE = func(*cobra.Command, []string) error {
		if output.value == "json" {
			type line struct {
				ID       string `json:"id"`
				Title    string `json:"title"`
				URL      string `json:"url"`
				Release  string `json:"release"`
				FixedIn  string `json:"fixed_in"`
				Scenario string `json:"scenario"`
			}
			lines := []line{}
			for i := range known.All {
				b := &known.All[i]
				lines = append(lines, line{ID: b.ID(), Title: b.Title, URL: b.URL(),
					Release: b.Specimen.Bad, FixedIn: b.Specimen.Good, Scenario: b.Specimen.Scenario})
			}
			return writeJSON(a.out, lines)
		}
		rows := [][]string{{"ID", "RELEASE", "FIXED IN", "SCENARIO", "BUG"}}
		for _, b := range known.All {
			rows = append(rows, []string{b.ID(), b.Specimen.Bad, cmp.Or(b.Specimen.Good, "open"), b.Specimen.Scenario, b.Title})
		}
		columns(a.out, rows)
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
			"store, from which `specimens table` makes a table. Exit codes: 0 = all were found, 4 = some were not, 1 = a fixed release has\n" +
			"the bug, too.",
		Args: cobra.MinimumNArgs(1),
	}
	r := addRunning(cmd)
	budget := durationFlag(cmd, "budget", 10*time.Minute, "give up a search after this time")
	times := cmd.Flags().Int("repeat", 1, "number of searches for each bug")
	seed := cmd.Flags().Uint64("seed", 0, "seed of the first run; it goes up by one with each; 0 = choose one")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		bugs, err := parseSpecimens(args)
		if err != nil {
			return err
		}
		if *times < 1 || *times > unbounded {
			return usagef("--repeat %d: from 1 to %d", *times, unbounded)
		}
		ctx, i, stop := a.hearing(cmd.Context())
		defer stop()
		codes := []int{reports.ExitPass}
		for range *times {
			for _, b := range bugs {
				s, err := specimenScenario(b, *seed)
				if err != nil {
					return err
				}
				found, err := search(ctx, b, s, *budget, func(s *scenarios.Scenario) (*reports.Summary, error) { return a.one(ctx, r, s, i) })
				if err != nil {
					return err
				}
				if ctx.Err() != nil {
					return exit(i.signal())
				}
				if err := found.store(filepath.Join(*r.root, searchesFile)); err != nil {
					return environment(err)
				}
				if r.out.format.value == "json" {
					err = writeJSON(a.out, found)
				} else {
					found.text(a.out)
				}
				if err != nil {
					return err
				}
				codes = append(codes, found.code())
				*seed = s.Seed
			}
		}
		return exit(reports.Worst(codes...))
	}
	return cmd
}

// parseSpecimens finds the bugs that a command names.
func parseSpecimens(args []string) (bugs []*known.Bug, err error) {
	var ids []string
	for i := range known.All {
		ids = append(ids, known.All[i].ID())
	}
	for _, arg := range args {
		if arg == "all" {
			args = ids
		}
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

// specimenScenario is the scenario that finds the bug. It ends early when a check finds a violation during the run.
func specimenScenario(b *known.Bug, seed uint64) (*scenarios.Scenario, error) {
	s, err := load(b.Specimen.Scenario)
	if err != nil {
		return nil, err
	}
	s.Seed = seed
	harness.DrawSeed(s)
	s.Abort.On, s.Abort.Grace = scenarios.Violation, 0
	s.Checker.Strict = b.Unmistakable // otherwise its findings would be set aside
	if len(b.Specimen.Checks) > 0 {
		s.Checks = b.Specimen.Checks
	}
	if b.Specimen.Mix != nil {
		s.Load.Mix = maps.Clone(b.Specimen.Mix)
	}
	return s, nil
}

// search runs the scenario on the release with the bug and on the fixed one in turn, until the bug is found or the budget is
// spent. It leaves the next unused seed in the scenario.
func search(ctx context.Context, b *known.Bug, s *scenarios.Scenario, budget time.Duration, run func(*scenarios.Scenario) (*reports.Summary, error)) (*searched, error) {
	f := &searched{Bug: b.Issue, Advisory: b.Advisory, Release: b.Specimen.Bad, FixedIn: b.Specimen.Good, Scenario: s.Name, Seed: s.Seed, Program: program(), Time: time.Now().UTC().Truncate(time.Second)}
	began := time.Now()
	for ctx.Err() == nil && (f.Finding == "" || f.FixedRuns == 0 && !b.Open()) {
		bad := b.Open() || f.Finding == "" && f.Runs <= f.FixedRuns
		if f.Runs > 0 && f.Finding == "" && time.Since(began) >= budget {
			break
		}
		again := *s
		s.Seed++
		again.Target.Etcd = b.Specimen.Good
		if bad {
			again.Target.Etcd = b.Specimen.Bad
		}
		start := time.Now()
		sum, err := run(&again)
		if err != nil {
			return nil, err
		}
		f.add(b, bad, sum, time.Since(start))
	}
	return f, nil
}

// text prints the result of a search.
func (f *searched) text(w io.Writer) {
	switch {
	case f.FixedFinding != "":
		fmt.Fprintf(w, "✗ etcd %s: the fixed release %s has it, too: %s\n  run %s\n", f.id(), f.FixedIn, f.FixedFinding, f.Run)
	case f.Finding == "":
		fmt.Fprintf(w, "? etcd %s: not found in %s in %s, %.0f s, and %d operations\n", f.id(), f.Release, verdict.Count(f.Runs, "run"), f.Seconds, f.Operations)
	case f.FixedIn == "":
		fmt.Fprintf(w, "✓ etcd %s: found in %s in run %d, after %.0f s and %d operations; no release has fixed it yet\n  %s\n  run %s\n",
			f.id(), f.Release, f.Runs, f.Seconds, f.Operations, f.Finding, f.Run)
	default:
		fmt.Fprintf(w, "✓ etcd %s: found in %s in run %d, after %.0f s and %d operations; not in %s of %s\n  %s\n  run %s\n",
			f.id(), f.Release, f.Runs, f.Seconds, f.Operations, verdict.Count(f.FixedRuns, "run"), f.FixedIn, f.Finding, f.Run)
	}
}
