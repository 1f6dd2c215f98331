package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/stores/drivers"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// entry is a line of a catalog.
type entry struct {
	Name string `json:"name"`
	Kind string `json:"kind,omitempty"` // of a scenario
	Doc  string `json:"doc"`
}

// catalogs are what can be listed, each from the table that the program itself uses.
var catalogs = []struct {
	name    string
	entries func() ([]entry, error)
}{
	{"scenarios", scenarioEntries},
	{"workloads", func() (all []entry, _ error) {
		for _, w := range workloads.All {
			all = append(all, entry{Name: w.Name, Doc: w.Doc})
		}
		return all, nil
	}},
	{"faults", func() (all []entry, _ error) {
		for _, f := range nemesis.All {
			all = append(all, entry{Name: f.Name, Doc: f.Doc})
		}
		return all, nil
	}},
	{"checks", func() (all []entry, _ error) {
		for _, c := range checker.All {
			all = append(all, entry{Name: c.Name, Doc: c.Doc})
		}
		return all, nil
	}},
	{"targets", func() (all []entry, _ error) {
		for _, d := range drivers.All {
			all = append(all, entry{Name: d.Name, Doc: d.Doc})
		}
		return all, nil
	}},
	{"clients", func() (all []entry, _ error) {
		all = append(all, entry{Name: runner.OwnClient, Doc: "Whitewater's own client, the default: it sends every request exactly once"})
		for _, c := range etcd.ClientPrograms {
			all = append(all, entry{Name: c.Name, Doc: c.Doc})
		}
		return all, nil
	}},
	{"metrics", func() (all []entry, _ error) {
		for _, m := range claims.Metrics {
			name := m.Name
			if m.PerOp {
				name = "OP." + name
			}
			all = append(all, entry{Name: name, Doc: m.Doc})
		}
		return all, nil
	}},
}

// scenarioKinds are in the order in which a newcomer needs them.
var scenarioKinds = []string{"general", "benchmark", "claim", "control", "one bug"}

// forOneBug are the scenarios that were written to show a known bug. They say little about any other one.
var forOneBug = []string{
	"auth-snapshot", "compact-crash", "crash-load", "defrag-crash", "grey-leader", "paused-leader", "read-index-retry", "single-node-load",
	"single-node-power", "slow-watches", "stalled-leader", "tight-deadlines", "txn-past", "upgrade-after-repairs", "watch-snapshot",
}

func scenarioEntries() (all []entry, err error) {
	for _, name := range append(scenarios.Builtin(), scenarios.Catalogue()...) {
		s, err := load(name)
		if err != nil {
			return nil, err
		}
		kind := "general"
		switch {
		case slices.Contains(forOneBug, name):
			kind = "one bug"
		case s.Expect == scenarios.Violation:
			kind = "control"
		case slices.Contains(scenarios.Catalogue(), name):
			kind = "claim"
		case strings.HasPrefix(name, "bench-"):
			kind = "benchmark"
		}
		all = append(all, entry{name, kind, s.Doc})
	}
	slices.SortStableFunc(all, func(a, b entry) int { return slices.Index(scenarioKinds, a.Kind) - slices.Index(scenarioKinds, b.Kind) })
	return all, nil
}

func listCommand(a *app) *cobra.Command {
	var kinds []string
	for _, c := range catalogs {
		kinds = append(kinds, c.name)
	}
	cmd := &cobra.Command{
		Use:       "list " + strings.Join(kinds, "|"),
		Short:     "List the built-in scenarios, workloads, faults, checks, targets, clients, or metrics",
		Args:      cobra.ExactArgs(1),
		ValidArgs: kinds,
	}
	format := wordFlag(cmd, "output", "o", "output format", "text", "json")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		i := slices.Index(kinds, args[0])
		if i < 0 {
			return usage(scenarios.Unknown("catalog", args[0], kinds))
		}
		return a.list(catalogs[i].entries, format.value)
	}
	return cmd
}

func (a *app) list(entries func() ([]entry, error), format string) error {
	all, err := entries()
	if err != nil {
		return err
	}
	if format == "json" {
		return layout.JSON(a.out, all)
	}
	var rows [][]string
	for _, e := range all {
		rows = append(rows, slices.DeleteFunc([]string{e.Name, e.Kind, e.Doc}, func(cell string) bool { return cell == "" }))
	}
	fmt.Fprint(a.out, layout.Columns(rows))
	return nil
}
