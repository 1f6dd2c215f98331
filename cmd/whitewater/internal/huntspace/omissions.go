package huntspace

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// omission is something that a hunt in a target file's store leaves out, and why. The reason says what would turn it on.
type omission struct{ what, why string }

// omissions returns what a hunt leaves out for a store whose client program has been greeted. Items with the same reason are one omission.
func omissions(store *target.Store, gaps capability.Gaps) (all []omission) {
	for _, role := range []capability.Role{capability.Fault, capability.Workload} {
		for _, group := range gaps.Where(func(gap capability.Gap) bool { return gap.Role == role }).Groups() {
			kind := "the " + string(role)
			if len(group.Subjects) > 1 {
				kind += "s"
			}
			all = append(all, omission{kind + " " + strings.Join(group.Subjects, ", "), group.Error()})
		}
	}
	for _, gap := range gaps.Where(func(gap capability.Gap) bool { return gap.Unmet.Kind == capability.Setting }) {
		all = append(all, omission{gap.Subject, gap.Lack.Error()})
	}
	for _, gap := range fit.Gaps(store) {
		all = append(all, omission{gap.Without, gap.Needs})
	}
	return all
}

// Preview says how a hunt would run the store of a valid target file, and what it would leave out.
func Preview(ctx context.Context, to io.Writer, r *runner.Runner, file string, store *target.Store) {
	base := scenarios.Default()
	store = new(*store) // its client's answer is kept in it
	fit.ChangeStore(base, file, store)
	var all []omission
	noSimulation := cmp.Or(runner.OnlySimulatedOnRequest(base, store), runner.SimulationObstacle(base, store))
	if noSimulation != nil {
		all = append(all, omission{"deterministic simulation, and therefore exact replays and the power-cuts check", noSimulation.Error()})
	}
	r.Simulated = noSimulation == nil
	switch c, err := newCandidates(ctx, r, base, store, Options{}); {
	case err != nil: // the file may still be right on another machine
		all = append(all, omission{"everything, until its client starts", err.Error()})
	case r.Simulated: // its probes would start the server
		all = append(all, omissions(c.store, c.declaredGaps(r))...)
	default:
		all = append(all, omissions(c.store, c.gaps(ctx, r, c.subjects()...))...)
	}
	if noSimulation == nil && store.Simulate.Server == "" {
		fmt.Fprintln(to, "This assumes that the server can be traced. A hunt checks that, and otherwise runs in real time.")
	}
	if store.API != "" {
		fmt.Fprintln(to, "This assumes that the server is etcd. A hunt asks it, and otherwise also skips compactions, defragmentations, and leadership transfers.")
	}
	fmt.Fprintln(to, "A hunt will skip:")
	for i, o := range all {
		if slices.ContainsFunc(all[:i], func(earlier omission) bool { return earlier.why == o.why }) {
			continue
		}
		for _, same := range all[i:] {
			if same.why == o.why {
				fmt.Fprintf(to, "  %s\n", same.what)
			}
		}
		for line := range strings.Lines(o.why) {
			fmt.Fprintf(to, "      %s\n", escape.Terminal(strings.TrimSpace(line)))
		}
	}
}
