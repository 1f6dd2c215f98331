package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// prerequisite is something that a field of a scenario needs in order to take effect. Scenario.Validate has the combinations that are invalid.
type prerequisite struct {
	path  string
	value any    // the field's, in a form that can be compared
	unmet string // why the field has no effect; "" = it has
}

// prerequisites returns the same list for every scenario, with its values and reasons.
func prerequisites(s *scenarios.Scenario) []prerequisite {
	return slices.Concat(targetPrerequisites(s), pacePrerequisites(s), workloadPrerequisites(s), faultPrerequisites(s))
}

// idle returns an error if a flag has no effect on a scenario. It returns a note for each such field of a file, which was as in file before
// flags changed it; nil = it is built in. Files aren't refused, because flags may need their fields, and stored runs have all of them.
func (o *overrides) idle(s, file *scenarios.Scenario) (notes []string, err error) {
	zero, usual := prerequisites(&scenarios.Scenario{}), prerequisites(scenarios.Default())
	for i, c := range prerequisites(s) {
		flag, given := o.given[c.path]
		switch {
		case c.unmet == "" || c.value == zero[i].value:
		case given && o.cmd != nil && typed(o.cmd, flag):
			return nil, usagef("--%s would have no effect: %s", flag, c.unmet)
		case given:
			notes = append(notes, fmt.Sprintf("%s had no effect: %s", variable(flag), c.unmet))
		case file != nil && len(s.Load.Requests) == 0 && c.value != usual[i].value && prerequisites(file)[i].unmet != "":
			notes = append(notes, fmt.Sprintf("%s had no effect: %s", c.path, c.unmet))
		}
	}
	return notes, nil
}

// when returns a reason if something holds, and "" otherwise.
func when(holds bool, format string, args ...any) string {
	if !holds {
		return ""
	}
	return fmt.Sprintf(format, args...)
}

func targetPrerequisites(s *scenarios.Scenario) (all []prerequisite) {
	t := &s.Target
	for _, c := range []prerequisite{
		{path: "heartbeat-interval", value: t.Heartbeat}, {path: "election-timeout", value: t.Election}, {path: "snapshot-count", value: t.SnapshotCount},
		{path: "unsafe-no-fsync", value: t.UnsafeNoFsync}, {path: "auth-token", value: t.AuthToken}, {path: "tls", value: t.TLS},
		{path: "vary", value: t.Vary}, {path: "assertions", value: t.Assertions}, {path: "upgrades", value: len(t.Upgrades)},
	} {
		_, replaced := t.Args[c.path]
		all = append(all,
			prerequisite{"target." + c.path, c.value, when(t.Name == memkv.Driver.Name && c.path != "election-timeout", "%s has no such setting", t.Name)},
			prerequisite{"target." + c.path, c.value, when(replaced, "the server's flag %s of --node-arg or target.args replaces it", c.path)})
	}
	changes := slices.ContainsFunc(faultsOf(s), func(fault string) bool { return fault == "upgrade" || fault == "downgrade" })
	return append(all, prerequisite{"target.upgrades", len(t.Upgrades), when(!changes, "it needs the fault upgrade or downgrade")})
}

// faultsOf returns the names of a scenario's random and fixed faults.
func faultsOf(s *scenarios.Scenario) []string {
	names := slices.Clone(s.Faults.Random)
	for _, step := range s.Faults.At {
		names = append(names, step.Do)
	}
	return names
}

func hasFaults(s *scenarios.Scenario) bool {
	return len(faultsOf(s))+len(s.Faults.Script)+len(s.Faults.Beside) > 0
}

func faultPrerequisites(s *scenarios.Scenario) []prerequisite {
	f := &s.Faults
	drawn := len(f.Random)+len(f.Script) > 0
	const none = "there are no random faults; --nemesis chooses them"
	disks := s.Checker.PowerCuts || len(f.Script) > 0 ||
		slices.ContainsFunc(f.At, func(step scenarios.Step) bool { return strings.HasPrefix(step.On, nemesis.OnCall) }) ||
		slices.ContainsFunc(nemesis.All, func(fault nemesis.Fault) bool {
			return fault.Needs(nemesis.Disks) && slices.Contains(faultsOf(s), fault.Name)
		})
	return []prerequisite{
		{"target.file-system", s.Target.FileSystem, when(!disks, "it needs --power-cuts, or a fault of disks such as power-loss")},
		{"faults.interval", f.Interval, when(!drawn && len(f.Beside) == 0, none)},
		{"faults.hold", f.Hold, when(!drawn, none)},
		{"faults.gap", f.Gap, when(!drawn, none)},
		{"abort.grace", s.Abort.Grace, when(s.Abort.On == "", "it needs --stop-on-violation")},
		{"abort.claims", s.Abort.Claims, when(len(s.Claims) == 0, "there are no claims; --claim adds one")},
	}
}

const listedLoad = "the scenario has a list of requests (load.requests)"

func pacePrerequisites(s *scenarios.Scenario) []prerequisite {
	l := &s.Load
	listed, clients := len(l.Requests) > 0, l.Clients.For(s.Target.Nodes)
	unpaced := unusedBy(l, "have no rate, because clients wait for locks or leases", func(w workloads.Workload) bool { return !w.Closed })
	return []prerequisite{
		{"load.workload", len(l.Workloads), when(listed, listedLoad)},
		{"load.mix", len(l.Mix), when(listed, listedLoad)},
		{"load.clients", l.Clients, when(listed, listedLoad)},
		{"load.conns", l.Conns, when(listed, listedLoad)},
		{"load.rate", l.Rate, unpaced},
		{"load.stages", len(l.Stages), unpaced},
		{"load.arrival", l.Arrival, unpaced},
		{"load.arrival", l.Arrival, when(l.Rate == 0 && len(l.Stages) == 0, "a closed loop has no arrivals; add a --rate above 0")},
		{"load.clients", l.Clients, when(clients < len(l.Workloads), "each of the %d workloads needs a client of its own", len(l.Workloads))},
		{"load.conns", l.Conns, when(l.Conns > clients, "a client uses one connection, so it needs at least --clients %d", l.Conns)},
	}
}

// The workloads whose defaults don't show which settings they use. A test compares these lists with the requests.
var (
	withoutValues = []string{"append", "bank", "set", "lock", "lock-set", "lock-etcd-set", "edges", "lease-keepalive"}
	withoutReads  = []string{"watch", "watch-many", "lock", "election", "auth", "edges", "puts", "txn-put", "watch-latency", "lease-keepalive", "stm"}
)

func workloadPrerequisites(s *scenarios.Scenario) []prerequisite {
	l := &s.Load
	unused := func(uses func(w workloads.Workload) bool) string { return unusedBy(l, "have no such setting", uses) }
	benchKeys := func(w workloads.Workload) bool {
		return w.Prefix == benchPrefix && w.Name != workloads.LeaseKeepalive.Name
	}
	mixed := func(w workloads.Workload) bool { return w.Name == workloads.Mixed.Name }
	existing := when(onlyReads(s), "the benchmark writes no keys of its own")
	oneKey := when(l.Keys.Key != "", "the benchmark only reads %q", l.Keys.Key)
	stale := l.Consistency == "s"
	return []prerequisite{
		{"load.keys.live", l.Keys.Live, unused(func(w workloads.Workload) bool { return w.Params.Keys > 0 })},
		{"load.keys.ops-per-key", l.Keys.OpsPerKey, unused(func(w workloads.Workload) bool { return w.Params.OpsPerKey > 0 })},
		{"load.keys.key-size", l.Keys.KeySize, unused(func(w workloads.Workload) bool { return benchKeys(w) || mixed(w) || w.Name == workloads.Register.Name })},
		{"load.keys.val-size", l.Keys.ValSize, unused(func(w workloads.Workload) bool { return !slices.Contains(withoutValues, w.Name) })},
		{"load.keys.key-space", l.Keys.KeySpace, unused(benchKeys)},
		{"load.keys.sequential", l.Keys.Sequential, unused(benchKeys)},
		{"load.ttl", l.TTL, unused(func(w workloads.Workload) bool { return w.Params.TTL > 0 || mixed(w) })},
		{"load.hold", l.Hold, unused(func(w workloads.Workload) bool { return w.Params.Hold > 0 })},
		{"load.limit", l.Limit, unused(func(w workloads.Workload) bool { return w.Params.RangeLimit > 0 })},
		{"load.rw-ratio", l.RWRatio, unused(func(w workloads.Workload) bool { return w.Params.RWRatio > 0 })},
		{"load.txn-ops", l.TxnOps, unused(func(w workloads.Workload) bool { return w.Params.TxnOps > 0 })},
		{"load.watchers", l.Watchers, unused(func(w workloads.Workload) bool { return w.Name == workloads.WatchLatency.Name })},
		{"load.consistency", stale, unused(func(w workloads.Workload) bool { return !slices.Contains(withoutReads, w.Name) })},
		{"load.consistency", l.Consistency == "l", when(slices.Equal(l.Workloads, []string{workloads.SerializableReads.Name}),
			"the workload serializable-reads only sends serializable reads; use the workload reads")},
		{"load.ttl", l.TTL, when(l.TTL%time.Second != 0, "leases last whole seconds")},
		{"load.keys.key-size", l.Keys.KeySize, existing},
		{"load.keys.val-size", l.Keys.ValSize, existing},
		{"load.keys.key-space", l.Keys.KeySpace, oneKey},
		{"load.keys.sequential", l.Keys.Sequential, oneKey},
	}
}

// unusedBy returns why a setting has no effect if none of a load's workloads uses it, and "" otherwise.
func unusedBy(l *scenarios.Load, lack string, uses func(workloads.Workload) bool) string {
	if len(l.Requests) > 0 {
		return listedLoad
	}
	var users []string
	for _, w := range workloads.All {
		if !uses(w) {
			continue
		}
		if users = append(users, w.Name); slices.Contains(l.Workloads, w.Name) {
			return ""
		}
	}
	return fmt.Sprintf("this run's workloads (%s) %s; it is for %s", strings.Join(l.Workloads, ", "), lack, strings.Join(users, ", "))
}
