package main

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/units"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// benchmarkCommand is a command of etcd's benchmark, which bench takes in the place of a scenario.
type benchmarkCommand struct {
	name, scenario string
	load           scenarios.Load // its defaults there, apart from those that all commands have
	keys           []string       // the arguments of range
}

// benchmarkCommands are all that use a cluster, as of etcd 3.7.
var benchmarkCommands = []benchmarkCommand{
	{name: "put", scenario: "bench-puts", load: scenarios.Load{Total: 10_000, Keys: oneKey(8, 8)}},
	{name: "range", scenario: benchExisting, load: scenarios.Load{Total: 10_000}},
	{name: "txn-put", scenario: "bench-txn-put", load: scenarios.Load{Total: 10_000, TxnOps: 1, Keys: inOrder(oneKey(8, 8))}},
	{name: "txn-mixed", scenario: "bench-txn-mixed", load: scenarios.Load{
		Total: 10_000, Limit: 1000, FirstPage: true, Keys: inOrder(oneKey(8, 8)),
	}},
	{name: "stm", scenario: "bench-stm", load: scenarios.Load{Total: 10_000, TxnOps: 1, TxnReadPercent: 50, Keys: oneKey(16, 8)}},
	{name: "lease-keepalive", scenario: "bench-lease-keepalive", load: scenarios.Load{Total: 10_000}},
	{name: "watch", scenario: "bench-watch", load: scenarios.Load{
		Workloads: []string{workloads.WatchKeys.Name}, Total: 1000, Watchers: 1000, Streams: 10, Keys: inOrder(oneKey(32, 4)),
	}},
	{name: "watch-latency", scenario: "bench-watch", load: scenarios.Load{
		Workloads: []string{workloads.WatchKeys.Name}, Total: 1000, Rate: 100, Watchers: 100, Streams: 10, Keys: oneKey(32, 32),
	}},
	{name: "watch-get", scenario: "bench-watch", load: scenarios.Load{
		Workloads: []string{workloads.WatchGet.Name}, Duration: time.Minute, Watchers: 10_000, Streams: 1,
	}},
}

func oneKey(keySize, valSize units.Size) scenarios.Keys {
	return scenarios.Keys{KeySize: keySize, ValSize: valSize, KeySpace: 1}
}

func inOrder(keys scenarios.Keys) scenarios.Keys {
	keys.Sequential = true
	return keys
}

// benchmarkAliases are the names that some of those commands have for our flags.
var benchmarkAliases = map[string]string{
	"keys": "key-space-size", "watched-key-total": "key-space-size", "keys-per-txn": "txn-ops",
	"put-total": "total", "put-rate": "rate", "watch-per-stream": perStreamFlag,
}

const perStreamFlag = "watchers-per-stream"

// addBenchmarkFlags adds what only commands of etcd's benchmark need.
func addBenchmarkFlags(cmd *cobra.Command) {
	cmd.Flags().Uint16(perStreamFlag, 0, "`number` of watchers on each of the --streams of watch and watch-latency")
	cmd.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		return pflag.NormalizedName(cmp.Or(benchmarkAliases[name], name))
	})
}

// parseBenchmark returns the command of etcd's benchmark that arguments name, or nil if they name a scenario.
func parseBenchmark(cmd *cobra.Command, args []string) (*benchmarkCommand, error) {
	at := slices.IndexFunc(benchmarkCommands, func(b benchmarkCommand) bool { return len(args) > 0 && b.name == args[0] })
	if at < 0 || !benchmarkCommands[at].countsPerStream(cmd) {
		if err := given(cmd, "is for the commands watch and watch-latency, without --watchers", perStreamFlag); err != nil {
			return nil, err
		}
	}
	switch each := cmd.Flag(perStreamFlag); {
	case each.Changed && each.Value.String() == "0":
		return nil, usagef("--%s must be at least 1", perStreamFlag)
	case len(args) == 0:
		return nil, nil
	case args[0] == "range" && len(args) == 1:
		return nil, usagef("range takes a key, or the start and the end of a range; to read keys of the benchmark's own, use bench-reads or bench-ranges")
	case args[0] == "range":
		b := benchmarkCommands[at]
		b.keys = args[1:]
		return &b, nil
	case args[0] == "mvcc":
		return nil, usagef("mvcc measures etcd's storage without a cluster; `bench put --nodes 1` comes closest")
	case len(args) > 1 && args[0] != "txn-mixed": // which ignores its arguments in etcd's benchmark, too
		return nil, usagef("bench takes one scenario, but got %q\n   see: whitewater bench --help", args)
	case at >= 0:
		return new(benchmarkCommands[at]), nil
	}
	if meant := "bench-" + args[0]; runner.BuiltIn(meant) && !runner.BuiltIn(args[0]) {
		return nil, usagef("unknown scenario %q (did you mean %q?)", args[0], meant)
	}
	return nil, nil
}

// countsPerStream reports whether the number of watchers follows from that of the streams.
func (b *benchmarkCommand) countsPerStream(cmd *cobra.Command) bool {
	return b.load.Streams > 1 && !cmd.Flags().Changed("watchers")
}

// defaults gives a load the defaults that the command has in etcd's benchmark, before flags change it.
func (b *benchmarkCommand) defaults(cmd *cobra.Command, l *scenarios.Load) {
	own, changed := *l, cmd.Flags().Changed
	*l = b.load
	l.Arrival, l.Clients, l.Conns = "constant", units.Count{N: 1}, 1
	l.Timeout, l.Consistency = own.Timeout, own.Consistency
	if l.Workloads == nil {
		l.Workloads = own.Workloads
	}
	if changed("duration") || changed("time-limit") {
		l.Total = 0
	}
	if l.Rate > 0 || changed("rate") { // an open loop must not wait for its one client
		l.Clients.Most = units.MostClients
	}
	if changed("distribution") {
		l.Keys.Sequential = false
	}
	switch {
	case len(b.keys) == 1:
		l.Keys.Key = b.keys[0]
	case len(b.keys) == 2 && changed("key-space-size") && !changed("endpoints"):
		l.Workloads, l.FirstPage = []string{workloads.Ranges.Name}, true
	case len(b.keys) == 2:
		l.Workloads, l.Keys.Key, l.Keys.RangeEnd = []string{workloads.Ranges.Name}, b.keys[0], b.keys[1]
	}
}

// derive sets what follows from several flags.
func (b *benchmarkCommand) derive(cmd *cobra.Command, l *scenarios.Load) {
	if b.countsPerStream(cmd) {
		each := uint16(b.load.Watchers / b.load.Streams)
		if cmd.Flags().Changed(perStreamFlag) {
			each, _ = cmd.Flags().GetUint16(perStreamFlag) // addBenchmarkFlags has added it
		}
		l.Watchers = max(l.Streams, 1) * int(each)
	} else if !cmd.Flags().Changed("streams") {
		l.Streams = min(l.Streams, l.Watchers)
	}
	if l.FirstPage && l.Limit == 0 {
		l.Limit = l.Keys.KeySpace
	}
}

// notes says what users of the command may not expect. existing says that it measures an existing cluster.
func (b *benchmarkCommand) notes(s *scenarios.Scenario, existing bool) []string {
	switch l := &s.Load; {
	case b.name == "stm" && l.TxnOps*(100-l.TxnReadPercent) < 100:
		return []string{"the transactions wrote nothing, as in etcd's benchmark, which rounds down; --txn-wr-percent 100 writes all their keys"}
	case len(b.keys) == 0 && l.Keys.KeySpace == 1:
		return []string{"all puts went to one key, as in etcd's benchmark; --key-space-size spreads them over more"}
	case len(b.keys) > 0 && l.FirstPage:
		return []string{fmt.Sprintf("%d keys of the benchmark's own stood for the range from %q", l.Keys.KeySpace, b.keys[0])}
	case len(b.keys) > 0 && !existing:
		return []string{fmt.Sprintf("the reads of %q found nothing, because the cluster is new; bench-reads writes keys before it reads them", b.keys[0])}
	}
	return nil
}
