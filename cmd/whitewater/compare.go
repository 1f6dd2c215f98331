package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/pairedruns"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

func compareCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "compare BASE... [--] NEW...",
		Short: "Compare the performance of two sets of runs (exit 3: slower, 4: undecided)",
		Long: "Compare the rates, latencies, errors, and recovery times of two sets of runs, and show each change with its confidence\n" +
			"interval. Each side is a directory of runs, a run, a baseline file, or several of them. With more than two arguments,\n" +
			"put -- between the sides.\n\n" +
			"A side can also be FIELD=VALUE: the runs of the latest experiment in --store that have this setting. Join several settings\n" +
			"with commas. This compares along an axis of a matrix. `whitewater ls` shows the settings in which runs differ.\n\n" +
			fmt.Sprintf("Each side needs %d runs. On a shared machine, alternate between the sides (matrix run --interleave). The result is undecided\n"+
				"(exit 4) if the runs are too noisy to rule out a gross regression, or one beyond a --tolerance below the default.\n\n", compare.LeastRuns) +
			"A claim about the difference, such as --claim 'read.p99{quiet} < +5%' or 'all.rate > -2%', is met if the whole confidence\n" +
			"interval meets it. If there are claims, they replace the tolerance: exit 3 if one is missed, 4 if one is inconclusive.\n" +
			"No claim is met by a build that fails more requests, unless a claim about error_rate allows that.\n\n" +
			"The result is also undecided if the sides had different loads or faults and weren't selected by those settings, if they were\n" +
			"measured on different hardware, or if a busy machine may have caused the difference.\n\n" +
			"Runs of bench --simulate are compared by their counted work, on any machine, and the result names the functions that differ.",
		Example: "  whitewater compare base new --claim 'write.p50 < +10%'\n" +
			"  whitewater compare name=calm,target.snapshot-count=75000 name=calm,target.snapshot-count=100",
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: completeRuns,
	}
	root := storeFlag(cmd)
	output := wordFlag(cmd, "output", "o", "output format", "text", "json", "markdown")
	tolerance := toleranceFlag(cmd)
	stated := cmd.Flags().StringArray("claim", nil, "claim about the difference, such as 'read.p99{quiet} < +5%'; may be repeated")
	page := cmd.Flags().String("html", "", "also write the comparison as an HTML page to this file")
	junit := cmd.Flags().String("junit", "", "also write JUnit XML to this file")
	markdown := cmd.Flags().String("markdown", "", "also write the comparison in Markdown to this file")
	allow := allowFlag(cmd, "outcomes that also exit 0: unknown (undecided), claim (a regression, or a missed claim)")
	baseline := cmd.Flags().String("write-baseline", "", "save the BASE runs to this baseline file, instead of comparing")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		limit, err := toleranceOf(*tolerance)
		if err != nil {
			return err
		}
		differences, err := differenceClaims(*stated)
		if err != nil {
			return err
		}
		if err := checkAllowed(*allow); err != nil {
			return err
		}
		if *baseline != "" {
			if err := refuse(cmd, "cannot be used with --write-baseline, which compares nothing", "output", "tolerance", "claim", "html", "junit", "markdown", "allow"); err != nil {
				return err
			}
			return a.writeBaseline(*root, slices.DeleteFunc(args, func(arg string) bool { return arg == divider }), *baseline)
		}
		old, fresh, err := splitSides(args)
		if err != nil {
			return err
		}
		c, err := pairedruns.Loader(*root).Compare(asTyped(old), asTyped(fresh), limit)
		if err != nil {
			return err
		}
		c.Judge(differences)
		c.Allow(*allow)
		a.files.present(c.Exit, nil)
		unwritten := errors.Join(
			writeAsked("html", *page, func(w io.Writer) error { return html.WriteComparison(w, c) }),
			writeAsked("junit", *junit, func(w io.Writer) error { return compare.WriteJUnit(w, c) }),
			writeAsked("markdown", *markdown, func(w io.Writer) error { return compare.WriteMarkdown(w, c) }))
		switch output.value {
		case "json":
			err = compare.WriteJSON(a.out, c)
		case "markdown":
			err = compare.WriteMarkdown(a.out, c)
		default:
			err = pairedruns.WriteText(a.out, c, terminal.Detect(a.out, "never", a.getenv).Width)
		}
		return finish(c.Exit, errors.Join(err, unwritten))
	}
	return cmd
}

func differenceClaims(stated []string) (all []claims.Claim, err error) {
	for _, expr := range stated {
		c, err := claims.ParseDifference(expr)
		if err != nil {
			return nil, usagef("--claim: %w", err)
		}
		all = append(all, c)
	}
	return all, nil
}

// divider is what ordinals makes of the "--" between the sides.
const divider = ordinalMark + "--"

// splitSides splits the arguments at the divider, or in the middle of two.
func splitSides(args []string) (base, fresh []string, err error) {
	dash := slices.Index(args, divider)
	if dash >= 0 {
		args = slices.Concat(args[:dash], args[dash+1:])
	} else if len(args) == 2 {
		dash = 1
	}
	if dash < 1 || dash >= len(args) || slices.Contains(args, divider) {
		return nil, nil, usagef("expected two sides: compare BASE NEW, or compare BASE... -- NEW...\n" +
			"   to measure more than two configurations: whitewater matrix run SCENARIO --axis FIELD=A,B,C")
	}
	return args[:dash], args[dash:], nil
}

func toleranceFlag(cmd *cobra.Command) *string {
	return cmd.Flags().String("tolerance", "", "ignore changes up to this size; default: 5%, 15% without interleaving, 1% for counted work")
}

// toleranceOf reads the value of toleranceFlag.
func toleranceOf(text string) (float64, error) {
	tolerance, err := compare.ParseTolerance(text)
	if err != nil {
		return 0, usagef("--tolerance %s: %w", text, err)
	}
	return tolerance, nil
}

// asTyped returns the references of a side without the marks that ordinals has added.
func asTyped(refs []string) (typed []string) {
	for _, ref := range refs {
		typed = append(typed, strings.TrimPrefix(ref, ordinalMark))
	}
	return typed
}

func (a *app) writeBaseline(root string, refs []string, file string) error {
	if err := checkReplaceable("write-baseline", file, "baseline"); err != nil {
		return err
	}
	runs, err := pairedruns.Loader(root).Side(asTyped(refs))
	if err != nil {
		return err
	}
	a.notes(compare.RunWarnings(runs))
	return environment(writeFile(file, "baseline", func(w io.Writer) error { return compare.WriteBaseline(w, runs) }))
}
