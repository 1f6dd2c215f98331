package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/units"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// benchmarkCommand is a command of etcd's benchmark, which bench takes in the place of a scenario.
type benchmarkCommand struct {
	scenario string
	keys     []string // the arguments of range
}

// benchmarkTotal is the default of --total in etcd's benchmark.
const benchmarkTotal = 10_000

// parseBenchmark returns the command of etcd's benchmark that arguments name, or nil if they name a scenario.
func parseBenchmark(args []string) (*benchmarkCommand, error) {
	switch {
	case len(args) == 0:
		return nil, nil
	case args[0] == "range" && (len(args) == 2 || len(args) == 3):
		return &benchmarkCommand{benchExisting, args[1:]}, nil
	case args[0] == "range":
		return nil, usagef("range takes a key, or the start and the end of a range; to read keys of the benchmark's own, use bench-reads or bench-ranges")
	case len(args) > 1:
		return nil, usagef("bench takes one scenario, but got %q\n   see: whitewater bench --help", args)
	case args[0] == "put":
		return &benchmarkCommand{scenario: "bench-puts"}, nil
	}
	if meant := "bench-" + strings.TrimSuffix(args[0], "-latency"); builtIn(meant) && !builtIn(args[0]) {
		return nil, usagef("unknown scenario %q (did you mean %q?)", args[0], meant)
	}
	return nil, nil
}

// builtIn reports whether a name is that of a built-in scenario, and not a file of the user's.
func builtIn(name string) bool {
	return slices.Contains(scenarios.Builtin(), name) || slices.Contains(scenarios.Catalogue(), name)
}

// defaults gives a scenario the defaults that the command has in etcd's benchmark. timed says that a duration ends the load instead of a total.
func (b *benchmarkCommand) defaults(s *scenarios.Scenario, timed bool) {
	l := &s.Load
	l.Rate, l.Warmup, l.Arrival, l.Clients, l.Conns = 0, 0, "constant", units.Count{N: 1}, 1
	if !timed {
		l.Total, l.Duration = benchmarkTotal, 0
	}
	if len(b.keys) == 0 {
		l.Keys = scenarios.Keys{KeySize: 8, ValSize: 8, KeySpace: 1}
		return
	}
	l.Keys = scenarios.Keys{Key: b.keys[0]}
	if len(b.keys) == 2 {
		l.Workloads, l.Keys.RangeEnd = []string{workloads.Ranges.Name}, b.keys[1]
	}
}

// notes says what users of the command may not expect. existing says that it measures an existing cluster.
func (b *benchmarkCommand) notes(s *scenarios.Scenario, existing bool) []string {
	switch {
	case len(b.keys) == 0 && s.Load.Keys.KeySpace == 1:
		return []string{"all puts went to one key, as in etcd's benchmark; --key-space-size spreads them over more"}
	case len(b.keys) > 0 && !existing:
		return []string{fmt.Sprintf("the reads of %q found nothing, because the cluster is new; bench-reads writes keys before it reads them", b.keys[0])}
	}
	return nil
}
