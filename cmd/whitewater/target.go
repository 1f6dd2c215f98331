package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/huntspace"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

func targetCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "target",
		Short: "Describe your own store in a target file, for --target FILE",
		Long: "Create and check target files. A target file says how to start your own store, which client to use, and what the store\n" +
			"guarantees, so that `whitewater run --target FILE` can test it. docs/STORES.md explains the format.",
	}
	cmd.AddCommand(targetInit(a), targetValidate(a))
	return cmd
}

func targetValidate(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "validate FILE...",
		Short: "Validate target files, and list what a hunt would skip",
		Long: "Check target files, and show all errors with line and column. For each valid file, start its client program once, and\n" +
			"list the faults, workloads, and checks that a hunt would skip, and how to enable them.",
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var wrong []error
			for _, name := range args {
				r := newRunner()
				store, err := r.ReadStore(name)
				if err == nil {
					err = runner.LoadCompose(store)
				}
				if err != nil {
					wrong = append(wrong, err)
					continue
				}
				fmt.Fprintln(a.out, name, "is valid")
				if store.Compose != nil {
					fmt.Fprintln(a.out, escape.Terminal(store.Compose.Describe()))
				}
				if len(store.Command) == 0 {
					fmt.Fprintln(a.out, "It has no command, so it only works with bench --endpoints.")
					continue
				}
				huntspace.Preview(cmd.Context(), a.out, r, name, store)
			}
			return usage(errors.Join(wrong...))
		},
	}
}
