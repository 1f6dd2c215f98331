package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func scenarioCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "scenario", Short: "Create, validate, and show scenario files"}
	cmd.AddCommand(scenarioInit(a), scenarioValidate(a), scenarioShow(a), scenarioSchema(a), scenarioList(a))
	return cmd
}

func scenarioInit(a *app) *cobra.Command {
	var from string
	cmd := &cobra.Command{
		Use:   "init [FILE]",
		Short: "Create a scenario file to edit, and a JSON schema for the editor",
		Args:  cobra.MaximumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			file := "scenario.yaml"
			if len(args) > 0 {
				file = args[0]
			}
			_, text, err := scenarios.Source(from)
			if err != nil {
				return usage(err)
			}
			for _, f := range []struct {
				name string
				data []byte
			}{{file, text}, {schemaFile(file), scenarios.Schema(names())}} {
				if err := writeNew(f.name, f.data); err != nil {
					return environment(err)
				}
				fmt.Fprintln(a.err, "wrote", f.name)
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&from, "from", scenarios.DefaultName, "scenario to copy: a built-in name or a file")
	must(cmd.RegisterFlagCompletionFunc("from", completeScenarios))
	return cmd
}

// schemaFile is the schema's path beside a scenario, as the first line of the built-in ones names it.
func schemaFile(scenario string) string {
	return filepath.Join(filepath.Dir(scenario), "whitewater.schema.json")
}

// writeNew writes a file that must not be there yet, except an earlier schema, which is replaced.
func writeNew(name string, data []byte) error {
	flags := os.O_WRONLY | os.O_CREATE | os.O_EXCL
	if name == schemaFile(name) && isReplaceable(name, "schema") {
		flags = os.O_WRONLY | os.O_CREATE | os.O_TRUNC
	}
	f, err := os.OpenFile(name, flags, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}

func scenarioValidate(a *app) *cobra.Command {
	return &cobra.Command{
		Use:               "validate SCENARIO...",
		Short:             "Check scenario files as run would, without launching a cluster",
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: completeScenarios,
		RunE: func(cmd *cobra.Command, args []string) (wrong error) {
			r := newRunner()
			for _, name := range args {
				_, err := r.Check(cmd.Context(), runner.Request{Name: name, Anywhere: true})
				if err == nil {
					fmt.Fprintln(a.out, name, "is valid")
				} else if _, text, _ := scenarios.Source(name); hunt.IsSeed(text) {
					if err = failure.Usage(hunt.CheckSeed(name, text)); err == nil {
						fmt.Fprintln(a.out, name, "is a valid seed file for hunts")
					}
				}
				wrong = errors.Join(wrong, err)
			}
			return wrong
		},
	}
}

func scenarioShow(a *app) *cobra.Command {
	var resolved bool
	cmd := &cobra.Command{
		Use:               "show SCENARIO",
		Short:             "Print a scenario as written, or with all fields",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeScenarios,
		RunE: func(_ *cobra.Command, args []string) error {
			_, text, err := scenarios.Source(args[0])
			if err != nil {
				return usage(err)
			}
			if resolved {
				s, err := load(args[0])
				if err != nil {
					return err
				}
				text = s.YAML()
			}
			_, err = a.out.Write(text)
			return err
		},
	}
	cmd.Flags().BoolVar(&resolved, "resolved", false, "print every field, including defaults")
	return cmd
}

func scenarioSchema(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "schema",
		Short: "Print the JSON schema of scenario files",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			_, err := a.out.Write(scenarios.Schema(names()))
			return err
		},
	}
}

func scenarioList(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "list", Short: "List the built-in scenarios", Args: cobra.NoArgs}
	output := wordFlag(cmd, "output", "o", "output format", "text", "json")
	cmd.RunE = func(*cobra.Command, []string) error { return a.list(scenarioEntries, output.value) }
	return cmd
}

// completeScenarios offers the names of the built-in scenarios; files complete as well.
func completeScenarios(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return append(scenarios.Builtin(), scenarios.Catalogue()...), cobra.ShellCompDirectiveDefault
}
