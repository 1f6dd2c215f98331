package main

import (
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func targetCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "target",
		Short: "Describe a store of your own in a file, for --target FILE",
		Long: "Create and check target files. A target file says how to start a store of your own, which client to use, and what the store\n" +
			"claims, so that `whitewater run --target FILE` can test it. docs/STORES.md explains the format.",
	}
	cmd.AddCommand(targetInit(a), targetValidate(a))
	return cmd
}

func targetValidate(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "validate FILE...",
		Short: "Check target files, and say what a hunt would leave out",
		Long: "Check target files, and show all errors with line and column. For each valid file, start its client program once, and list the faults,\n" +
			"workloads, and checks that a hunt would leave out, with what would turn them on.",
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var wrong []error
			for _, name := range args {
				store, err := scenarios.LoadTarget(name, vetting(names()))
				if err != nil {
					wrong = append(wrong, err)
					continue
				}
				fmt.Fprintln(a.out, name, "is valid")
				previewHunt(cmd.Context(), a.out, name, store)
			}
			if len(wrong) > 0 {
				return usage(errors.Join(wrong...))
			}
			return nil
		},
	}
}

// storeOf returns the store that a scenario's target file describes, after checking that the scenario is possible with it. It is nil
// if the target isn't a file.
func storeOf(s *scenarios.Scenario) (*target.Store, error) {
	if !scenarios.IsTargetFile(s.Target.Name) {
		if s.Load.Level != "" {
			return nil, usagef("load.level: %s has no levels: only stores of target files have them", s.Target.Name)
		}
		return nil, nil
	}
	store, err := scenarios.LoadTarget(s.Target.Name, vetting(names()))
	if err != nil {
		return nil, usage(err)
	}
	if err := storeClient(s.Target.Client); err != nil {
		return nil, usagef("target.client: %w", err)
	}
	if store.API != "" && s.Target.Client != "" {
		return nil, usagef("target.client: %s has api: %s, so the built-in client sends the operations", store.Name, store.API)
	}
	level, err := store.Level(s.Load.Level)
	if err != nil {
		return nil, usagef("load.level: %w", err)
	}
	if s.Load.Consistency == "s" && level.Reads != target.Stale && store.API == "" {
		return nil, usagef("load.consistency: reads of %s are linearizable; load.level chooses another of its levels, if it has any", store.Name)
	}
	if n := store.Nodes; n > 0 && n != s.Target.Nodes {
		return nil, usagef("target.nodes: %s needs %d, got %d", store.Name, n, s.Target.Nodes)
	}
	planned := slices.Clone(s.Faults.Random)
	for _, step := range s.Faults.At {
		planned = append(planned, step.Do)
	}
	for _, name := range planned {
		if target.Requests(name) != nil && store.API == "" && (len(store.Faults) == 0 || slices.Contains(store.Faults, name)) {
			continue // the client program says whether it can, when it is started
		}
		if why := harness.Impossible(store, name, s.Target.Net); why != nil {
			return nil, usagef("faults: %s isn't possible: %w", name, why)
		}
	}
	return store, nil
}

// storeClient returns an error if the client of a target file's store is the name of a built-in one, and not a command.
func storeClient(command string) error {
	words := strings.Fields(command)
	if len(words) == 0 {
		return nil
	}
	_, builtIn := etcd.FindClient(command)
	_, err := exec.LookPath(words[0])
	if builtIn && (err != nil || words[0] == "etcdctl") || len(words) == 1 && words[0] == ownClient {
		return fmt.Errorf("%s is a built-in client, which only works with target etcd: "+
			"a target file needs a command that follows docs/CLIENTS.md, such as python3 {here}/client.py", words[0])
	}
	return nil
}

// tellLeft says what a target file, or a shorter load, left out of the scenario.
func (o *overrides) tellLeft(to io.Writer) {
	for _, line := range slices.Concat(o.left, o.late) {
		fmt.Fprintln(to, line)
	}
}
