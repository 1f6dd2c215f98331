package huntspace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign/hunt"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// inMemoryLevers are those of the store in memory.
var inMemoryLevers = []nemesis.Lever{nemesis.Processes, nemesis.Links, nemesis.Edges, nemesis.Admin}

// faultObstacles returns a function that says why the store doesn't allow a fault in a hunt, or returns nil. The client program of a
// target file must have been greeted.
func faultObstacles(base *scenarios.Scenario, described *target.Store, simulated bool) func(*nemesis.Fault) error {
	if base.Target.Name == memkv.Driver.Name {
		return func(f *nemesis.Fault) error {
			if slices.ContainsFunc(f.Levers, func(l nemesis.Lever) bool { return !slices.Contains(inMemoryLevers, l) }) {
				return errors.New("the in-memory store has no disks, clocks, or connections")
			}
			return nil
		}
	}
	return func(f *nemesis.Fault) error {
		if described != nil {
			if why := harness.Impossible(described, f.Name, base.Target.Net); why != nil {
				return why
			}
			if why := harness.Unasked(described, f.Name); why != nil && !slices.Contains(base.Faults.Random, f.Name) {
				return why
			}
		}
		switch {
		case described != nil && f.Needs(nemesis.Messages):
			return errors.New("only etcd's Raft messages can be decoded")
		case described != nil && f.Needs(nemesis.Packets):
			return errors.New("hunts only inject packet faults into etcd")
		case simulated:
			return simulation.CheckFault(f.Name)
		}
		return nil
	}
}

// omission is something that a hunt in a target file's store leaves out.
type omission struct {
	kind  string   // "fault" or "workload"; "" = something else
	names []string // of the faults or workloads, or else what it is
	why   string   // and what would turn it on
}

func (o omission) what() string {
	names := strings.Join(o.names, ", ")
	switch {
	case o.kind == "":
		return names
	case len(o.names) == 1:
		return "the " + o.kind + " " + names
	}
	return "the " + o.kind + "s " + names
}

// omissions returns what a hunt leaves out for a store whose client program has been greeted. Items with the same reason are one omission.
func omissions(store *target.Store, obstacle func(*nemesis.Fault) error) (all []omission) {
	add := func(kind, name, why string) {
		i := slices.IndexFunc(all, func(o omission) bool { return o.kind == kind && o.why == why })
		if i < 0 {
			i, all = len(all), append(all, omission{kind: kind, why: why})
		}
		all[i].names = append(all[i].names, name)
	}
	for _, f := range hunt.Faults() {
		if why := obstacle(&f); why != nil {
			add("fault", f.Name, why.Error())
		}
	}
	for _, w := range hunt.Workloads() {
		if len(harness.Sendable(store, []workloads.Workload{w})) == 0 {
			add("workload", w.Name, whyUnsendable(store, w))
		}
	}
	for _, gap := range harness.Gaps(store) {
		add("", gap.Without, gap.Needs)
	}
	return all
}

// whyUnsendable says what a client program lacks for a workload.
func whyUnsendable(store *target.Store, w workloads.Workload) string {
	var missing []string
	if w.Watches != nil && !slices.Contains(store.Supports, cluster.AskWatch) {
		missing = append(missing, cluster.AskWatch)
	}
	enough := func() bool {
		extended := *store
		extended.Supports = slices.Concat(store.Supports, missing)
		return len(harness.Sendable(&extended, []workloads.Workload{w})) > 0
	}
	if !enough() { // a workload can do without some of its operations
		for _, kind := range w.Sends(w.Params.Mix) {
			if !slices.Contains(store.Supports, kind.Function()) {
				missing = append(missing, kind.Function())
			}
		}
	}
	if !enough() {
		return "the server must have etcd's API, and the target file needs api: etcd"
	}
	if store.Described != nil {
		return fit.NeedsProgram
	}
	return "the client program must support " + strings.Join(slices.Compact(slices.Sorted(slices.Values(missing))), ", ")
}

// tellOmissions lists what a hunt skips, without the reasons.
func tellOmissions(to io.Writer, file string, all []omission) {
	faults, loads := omission{kind: "fault"}, 0
	var parts []string
	for _, o := range all {
		switch o.kind {
		case "fault":
			faults.names = append(faults.names, o.names...)
		case "workload":
			loads += len(o.names)
		default:
			parts = append(parts, o.what())
		}
	}
	if loads > 0 {
		parts = slices.Insert(parts, 0, fmt.Sprintf("%d of %d workloads", loads, len(hunt.Workloads())))
	}
	if len(faults.names) > 0 {
		parts = slices.Insert(parts, 0, faults.what())
	}
	if len(parts) > 0 {
		fmt.Fprintf(to, "this hunt skips:\n  %s\n", strings.Join(parts, "\n  "))
		fmt.Fprintf(to, "to see why, run: %s target validate %s\n", followup.Invocation(), escape.Shell(file))
	}
}

// Preview says how a hunt would run the store of a valid target file, and what it would leave out.
func Preview(ctx context.Context, to io.Writer, file string, store *target.Store) {
	base := scenarios.Default()
	base.Target.Name = file
	var all []omission
	noSimulation := cmp.Or(simulation.Check(base, store), runner.OnlySimulatedOnRequest(base, store))
	if noSimulation != nil {
		all = append(all, omission{names: []string{"deterministic simulation, and therefore exact replays and the power-cuts check"}, why: noSimulation.Error()})
	}
	if noSimulation == nil || runner.NeedsNetworks(base, store) {
		harness.Separate(base, store)
	}
	if err := harness.Greet(ctx, base, store, noSimulation == nil); err != nil { // the file may still be right on another machine
		all = append(all, omission{names: []string{"everything, until its client starts"}, why: err.Error()})
	} else {
		inStore := faultObstacles(base, store, noSimulation == nil)
		all = append(all, omissions(store, func(f *nemesis.Fault) error {
			if why := inStore(f); why != nil || noSimulation == nil {
				return why
			}
			return new(runner.Runner).Obstacle(f.Name, store)
		})...)
	}
	if noSimulation == nil && store.Simulate.Server == "" {
		fmt.Fprintln(to, "This assumes that the server can be traced. A hunt checks that, and otherwise runs in real time.")
	}
	fmt.Fprintln(to, "A hunt will skip:")
	for i, o := range all {
		if slices.ContainsFunc(all[:i], func(earlier omission) bool { return earlier.why == o.why }) {
			continue
		}
		for _, same := range all[i:] {
			if same.why == o.why {
				fmt.Fprintf(to, "  %s\n", same.what())
			}
		}
		for line := range strings.Lines(o.why) {
			fmt.Fprintf(to, "      %s\n", escape.Terminal(strings.TrimSpace(line)))
		}
	}
}
