package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/reports"
)

func reportCommand(a *app) *cobra.Command {
	var kinds []string
	for _, f := range reports.Formats {
		kinds = append(kinds, f.Name)
	}
	cmd := &cobra.Command{
		Use:   "report [RUN...]",
		Short: "Regenerate or print the reports of stored runs",
		Long: "Check stored runs again with their own settings, and write all reports into their directories. With --format, also\n" +
			"print one report to stdout. Exits 0 if the reports were written, whatever the verdict, and 5 if not.",
		ValidArgsFunction: completeRuns,
	}
	root := storeFlag(cmd)
	format := &word{"", kinds}
	cmd.Flags().VarP(format, "format", "f", "also print this report of each run")
	must(cmd.RegisterFlagCompletionFunc("format", cobra.FixedCompletions(kinds, cobra.ShellCompDirectiveNoFileComp)))
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			args = []string{"latest"}
		}
		var unwritten []error
		for _, ref := range args {
			run, err := a.open(*root, []string{ref})
			if err != nil {
				return err
			}
			if run.Bare() && format.value == "" {
				return usagef("%s is only a history, with no run directory for reports: print a report with --format", run.ID())
			}
			s, err := storedScenario(run)
			if err != nil {
				return err
			}
			sum, err := a.recheck(cmd.Context(), run, s, checking{})
			if err != nil {
				return err
			}
			if format.value == "" && sum.Unwritten != nil {
				unwritten = append(unwritten, fmt.Errorf("run %s: the reports could not be written: %w", run.ID(), sum.Unwritten))
				continue
			}
			if format.value == "" {
				fmt.Fprintf(a.out, "%s  %s\n", sum.Verdict, sum.Report)
				continue
			}
			f, _ := reports.Find(format.value)
			if err := f.Write(a.printed(f.Name), sum); err != nil {
				return err
			}
		}
		return environment(errors.Join(unwritten...))
	}
	return cmd
}
