package main

import (
	"bytes"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/store"
)

func showCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:               "show [RUN...]",
		Short:             "Print the results of stored runs (RUN: a path, an ID, latest, or -1, -2, …)",
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: completeRuns,
	}
	root := storeFlag(cmd)
	format := wordFlag(cmd, "output", "o", "output format", "text", "json", "markdown")
	verbose := cmd.Flags().Bool("verbose", false, "print all rows and columns, and not only what fits 80 columns")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		file := map[string]string{"text": "summary.txt", "json": store.VerdictFile, "markdown": "summary.md"}[format.value]
		if len(args) == 0 {
			args = []string{"latest"}
		}
		var results [][]byte
		for _, ref := range args {
			run, err := a.open(*root, []string{ref})
			if err != nil {
				return err
			}
			data, err := run.Read(file)
			if brief, missing := run.Read("result.txt"); missing == nil && format.value == "text" && !*verbose { // older runs only have the full text
				data = brief
			}
			if err != nil {
				return usagef("run %s has no %s; to create it, run: %s check %s%s", run.ID(), file, followup.Invocation(), run.ID(), followup.StoreOption(*root))
			}
			results = append(results, data)
		}
		_, err := a.printed(format.value).Write(bytes.Join(results, []byte("\n")))
		return err
	}
	return cmd
}
