package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/search/series"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func matrixCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "matrix", Short: "Run scenarios with all combinations of settings and seeds"}
	cmd.AddCommand(matrixRun(a), matrixList(a))
	return cmd
}

// cells returns the checked cells of a matrix, or a shard of them.
func (r *running) cells(ctx context.Context, like runner.Request, args []string, axes *axisFlags, shard string) (*scenarios.Matrix, []runner.CheckedCell, error) {
	m, err := axes.read(args)
	if err != nil {
		return nil, nil, usage(err)
	}
	like.Name = strings.Join(args, " ")
	all, err := r.Cells(ctx, m, like)
	if err != nil {
		return nil, nil, err
	}
	for _, c := range all {
		r.note(c.Checked.Notes()...)
	}
	if shard == "" {
		return m, all, nil
	}
	part, of, err := parseShard(shard)
	if err != nil {
		return nil, nil, err
	}
	var mine []runner.CheckedCell
	for i, c := range all {
		if i%of == part-1 {
			mine = append(mine, c)
		}
	}
	return m, mine, nil
}

// possible leaves out the cells that can't run, and says so. The gaps of all cells are kept for the results.
func (r *running) possible(all []scenarios.Cell, checked []runner.CheckedCell, log io.Writer) []scenarios.Cell {
	impossible := map[*scenarios.Scenario]bool{} // two cells may have the same name
	for _, c := range checked {
		if c.Impossible != nil {
			fmt.Fprintf(log, "left out: %s: %v\n", c.Name, c.Impossible)
			r.untested.add(c.Name, c.Rejected.Entries()...)
			impossible[c.Scenario] = true
			continue
		}
		r.untested.add(c.Name, c.Checked.Gaps()...)
	}
	return slices.DeleteFunc(slices.Clone(all), func(c scenarios.Cell) bool { return impossible[c.Scenario] })
}

func plainCells(all []runner.CheckedCell) []scenarios.Cell {
	cells := []scenarios.Cell{}
	for _, c := range all {
		cells = append(cells, c.Cell)
	}
	return cells
}

// parseShard reads "2/6": the second of six.
func parseShard(text string) (part, of int, err error) {
	a, b, ok := strings.Cut(text, "/")
	part, bad1 := strconv.Atoi(a)
	of, bad2 := strconv.Atoi(b)
	if !ok || bad1 != nil || bad2 != nil || part < 1 || of < part {
		return 0, 0, usagef("--shard %s: expected a part such as 2/6, the second of six", text)
	}
	return part, of, nil
}

func matrixList(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "list FILE|SCENARIO...", Short: "List the cells of a matrix (-o json for a CI matrix)"}
	axes := addAxes(cmd)
	format := wordFlag(cmd, "output", "o", "output format", "text", "json")
	shard := cmd.Flags().String("shard", "", "run only one shard of the cells: 2/6 = the second of six")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		_, all, err := newRunning().cells(cmd.Context(), runner.Request{Anywhere: true}, args, axes, *shard)
		if err != nil {
			return err
		}
		if format.value == "json" {
			return layout.JSON(a.out, plainCells(all))
		}
		for _, c := range all {
			fmt.Fprintln(a.out, c.Name)
		}
		return nil
	}
	return cmd
}

func matrixRun(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "run FILE|SCENARIO...",
		Short: "Run all cells of a matrix, and exit with the worst cell's exit code",
		Long: "Run all cells of a matrix, one after the other, so that they don't disturb each other's measurements. Scenarios whose\n" +
			"last stored run did not pass come first. Cells that the budget doesn't reach are reported as unknown. With --simulate, each\n" +
			"CPU runs a cell.\n\n" +
			"The result has the tables of a single run, with a column for each setting that varies. An HTML page below\n" +
			"--store plots them, and --json has all metrics. To test a difference for significance, use six seeds, and then\n" +
			"`whitewater compare FIELD=VALUE FIELD=OTHER`.\n\n" +
			"Name either one matrix file, or scenarios: built-in ones or files. --axis, --etcd, and --seeds work with both. With an axis\n" +
			"and no arguments, the scenario is " + scenarios.DefaultName + ".",
		Example: "  whitewater matrix run chaos.yaml\n" +
			"  whitewater matrix run calm watch-chaos --seeds 2\n" +
			"  whitewater matrix run bench-puts --axis target.nodes=3,5,7 --seeds 3\n" +
			"  whitewater matrix run calm watch-chaos --etcd 3.4.3,3.5.21,3.6.8",
	}
	r := addRunning(cmd)
	r.addSimulate(cmd)
	r.addParallel(cmd)
	axes := addAxes(cmd)
	shard := cmd.Flags().String("shard", "", "run only one shard of the cells: 2/6 = the second of six")
	budget := durationFlag(cmd, "budget", 0, "time after which no new cell starts; default: the file's budget")
	interleave := cmd.Flags().Bool("interleave", false, "alternate between the cells (A B A B, not A A B B), so that a slow machine affects all equally")
	accepted := cmd.Flags().StringArray("accepted", nil, runner.FlagOf("accepted").Doc)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := r.out.check(); err != nil {
			return err
		}
		like := runner.Request{NoClaims: *r.noClaims}
		for _, file := range *accepted {
			like.Changes = append(like.Changes, runner.Change{Path: "accepted", Value: file, Name: "--accepted"})
		}
		m, checked, err := r.cells(cmd.Context(), like, args, axes, *shard)
		if err != nil {
			return err
		}
		if !cmd.Flags().Changed("budget") {
			*budget = m.Budget
		}
		all := plainCells(checked)
		if *interleave {
			series.Interleave(all)
		} else if err := series.FailedFirst(all, r.Root); err != nil {
			return environment(err)
		}
		page := &series.Page{Store: r.Root, File: axes.title(args), Shard: *shard, Axes: m.Axes, Cells: all}
		all = r.possible(all, checked, a.err)
		if !r.Simulated && *shard == "" {
			page.Compare = comparing(all, r.Root)
		}
		matrix := series.Matrix(page, all)
		for _, c := range checked {
			if c.Impossible != nil {
				matrix.Impossible = append(matrix.Impossible, c.Name)
			}
		}
		return a.series(cmd.Context(), r, matrix, *budget)
	}
	return cmd
}
