package main

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/units"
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
		Total: 10_000, Limit: 1000, RWRatio: 1, FirstPage: true, Keys: inOrder(oneKey(8, 8)),
	}},
	{name: "stm", scenario: "bench-stm", load: scenarios.Load{
		Total: 10_000, TxnOps: 1, TxnReadPercent: 50, Consistency: "s", Keys: oneKey(16, 8),
	}},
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
	"keys": "key-space-size", "keys-per-txn": "txn-ops",
	"put-total": "total", "put-rate": "rate", "watch-per-stream": perStreamFlag,
}

const perStreamFlag, watchedKeysFlag = "watchers-per-stream", "watched-key-total"

// withheldBenchmarkFlags are the other flags of etcd's benchmark, by what to do instead.
var withheldBenchmarkFlags = map[string][]string{
	"omit it, because every run's directory has perfdash.json":                                {"report-perfdash"},
	"omit it, because every run's directory has timeseries.csv":                               {"sample"},
	"omit it, because every run's verdict.json has higher precision than the terminal output": {"precise"},
	"omit it, because etcd's benchmark ignores it, too":                                       {"end-key"},
	"Whitewater only uses the given endpoints, and --timeout limits each request":             {"dial-timeout", "auto-sync-interval"},
	"on a cluster that Whitewater starts, the hashes check compares the members":              {"check-hashkv"},
	"use --node-arg auto-compaction-retention=DURATION, or run with --nemesis compact":        {"compact-interval", "compact-index-delta"},
	"a range gets a single response; bench-pages lists in pages":                              {"stream", "paginate"},
	"stm always uses repeatable reads without a lock, as etcd's benchmark does by default":    {"isolation", "stm-locker"},
	"the watchers of a benchmark don't ask for previous values":                               {"prevkv"},
}

// addBenchmarkFlags adds what only commands of etcd's benchmark need.
func addBenchmarkFlags(cmd *cobra.Command) {
	cmd.Flags().Uint16(perStreamFlag, 0, "number of watchers per stream (--streams), for the watch and watch-latency commands")
	cmd.Flags().Uint32(watchedKeysFlag, 1, "number of keys that the watch command watches and writes, chosen at random from --key-space-size")
	for instead, names := range withheldBenchmarkFlags {
		for _, name := range names {
			cmd.Flags().VarPF(&anyValue{}, name, "", "").NoOptDefVal = "true"
		}
		withhold(cmd, instead, names...)
	}
	cmd.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		return pflag.NormalizedName(cmp.Or(benchmarkAliases[name], name))
	})
}

// anyValue is the value of a flag that is refused whatever it says.
type anyValue struct{}

func (*anyValue) Set(string) error { return nil }
func (*anyValue) String() string   { return "" }
func (*anyValue) Type() string     { return "string" }

// parseBenchmark returns the command of etcd's benchmark that arguments name, or nil if they name a scenario.
func parseBenchmark(cmd *cobra.Command, args []string) (*benchmarkCommand, error) {
	at := slices.IndexFunc(benchmarkCommands, func(b benchmarkCommand) bool { return len(args) > 0 && b.name == args[0] })
	if at < 0 || !benchmarkCommands[at].countsPerStream(cmd) {
		if err := given(cmd, "only applies to the watch and watch-latency commands, without --watchers", perStreamFlag); err != nil {
			return nil, err
		}
	}
	if at < 0 || args[0] != "watch" {
		if err := given(cmd, "only applies to the watch command", watchedKeysFlag); err != nil {
			return nil, err
		}
	}
	for _, name := range []string{perStreamFlag, watchedKeysFlag} {
		if f := cmd.Flag(name); f.Changed && f.Value.String() == "0" {
			return nil, usagef("--%s must be at least 1", name)
		}
	}
	switch {
	case len(args) == 0:
		return nil, nil
	case args[0] == "range" && typed(cmd, "prefix"):
		return nil, usagef("range can't be used with --prefix; give the end of the range, as in `range /registry/ /registry0`")
	case args[0] == "range" && len(args) == 1:
		return nil, usagef("range requires a key, or the start and the end of a range; to read the benchmark's own keys, use bench-reads or bench-ranges")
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
	if meant := cmp.Or(scenarioHints[args[0]], "bench-"+args[0]); runner.BuiltIn(meant) && !runner.BuiltIn(args[0]) {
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
	l.Timeout, l.Consistency = own.Timeout, cmp.Or(l.Consistency, own.Consistency)
	if l.Workloads == nil {
		l.Workloads = own.Workloads
	}
	if changed("duration") {
		l.Total = 0
	}
	if l.Rate > 0 || changed("rate") { // an open loop must not wait for its one client
		l.Clients.Most = units.MostClients
	}
	if changed("distribution") {
		l.Keys.Sequential = false
	}
	switch {
	case len(b.keys) == 1 && (changed("count-only") || changed("keys-only")): // only ranges have those options
		l.Workloads, l.Keys.Key, l.Keys.RangeEnd = []string{workloads.Ranges.Name}, b.keys[0], b.keys[0]+"\x00"
	case len(b.keys) == 1:
		l.Keys.Key = b.keys[0]
	case len(b.keys) == 2 && changed("key-space-size") && !changed("endpoints"):
		l.Workloads, l.FirstPage = []string{workloads.Ranges.Name}, true
	case len(b.keys) == 2:
		l.Workloads, l.Keys.Key, l.Keys.RangeEnd = []string{workloads.Ranges.Name}, b.keys[0], b.keys[1]
	}
}

// noReads is a ratio of reads to writes that is too small for any read to be drawn. In a scenario, 0 stands for the default.
const noReads = 1e-18

// derive sets what follows from several flags.
func (b *benchmarkCommand) derive(cmd *cobra.Command, l *scenarios.Load) {
	if b.countsPerStream(cmd) {
		each := uint16(b.load.Watchers / b.load.Streams)
		if cmd.Flags().Changed(perStreamFlag) {
			each, _ = cmd.Flags().GetUint16(perStreamFlag) // addBenchmarkFlags has added it
		}
		l.Watchers = max(l.Streams, 1) * int(each)
	} else if !cmd.Flags().Changed("streams") {
		l.Streams = min(l.Streams, max(0, l.Watchers))
	}
	if l.FirstPage && l.Limit == 0 {
		l.Limit = l.Keys.KeySpace
	}
	if b.name == "txn-mixed" && l.RWRatio == 0 {
		l.RWRatio = noReads
	}
	if b.name == "watch" {
		inOrder := cmd.Flags().Changed("sequential-keys") && l.Keys.Sequential
		l.Keys.KeySpace = watchedKeys(watchedKeyTotal(cmd), max(1, l.Keys.KeySpace), inOrder)
	}
}

// watchedKeys returns how many different keys the command watch uses. It takes some from a key space, in order or at random with repeats.
func watchedKeys(total, space int, inOrder bool) int {
	if inOrder {
		return min(total, space)
	}
	missed := math.Exp(float64(total) * math.Log1p(-1/float64(space))) // the chance of one key
	return max(1, int(math.Round(float64(space)*(1-missed))))
}

func watchedKeyTotal(cmd *cobra.Command) int {
	total, _ := cmd.Flags().GetUint32(watchedKeysFlag) // addBenchmarkFlags has added it
	return int(total)
}

// check refuses the loads that etcd's benchmark refuses.
func (b *benchmarkCommand) check(l *scenarios.Load) error {
	switch {
	case b.load.Keys.KeySpace > 0 && l.Keys.KeySpace == 0:
		return usagef("--key-space-size must be at least 1")
	case b.load.TxnOps > 0 && l.TxnOps == 0:
		return usagef("--txn-ops must be at least 1")
	case l.TxnOps <= l.Keys.KeySpace:
		return nil
	case b.name == "stm":
		return usagef("--keys-per-txn %d needs at least --keys %[1]d, because a transaction's keys must be distinct", l.TxnOps)
	}
	return usagef("--txn-ops %d needs at least --key-space-size %[1]d, because a transaction can't put a key twice", l.TxnOps)
}
