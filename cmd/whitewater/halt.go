package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/store"
)

// halting are the flags with which a replay stops a simulated cluster.
type halting struct {
	moment, member string
	debug          bool

	at   time.Duration // after the start of the load
	zero time.Time     // that start
}

func addHalting(cmd *cobra.Command) *halting {
	h := &halting{}
	cmd.Flags().StringVar(&h.moment, "stop-at", "", "stop a simulated cluster at a time after the start of the load (2.5s) or when an operation is sent (op123), and print the members' stack traces")
	cmd.Flags().StringVar(&h.member, "member", "", "with --stop-at, inspect only this member; default: the operation's member, or all of them")
	cmd.Flags().BoolVar(&h.debug, "debug", false, "with --stop-at, wait until Delve has attached to the member")
	return h
}

// resolve checks the flags against the run that is replayed. It returns nil if they don't ask for a stop.
func (h *halting) resolve(ctx context.Context, stored *harness.Recorded, r *running, rep *repeating) (*halting, error) {
	meta := &stored.History.Meta
	switch {
	case h.moment == "" && (h.debug || h.member != ""):
		return nil, usagef("--member and --debug need --stop-at, such as --stop-at 2.5s")
	case h.moment == "":
		return nil, nil
	case r.Original == nil:
		return nil, usagef("--stop-at needs the simulated replay of a simulated run, because real time can't be stopped")
	case !rep.once():
		return nil, usagef("--stop-at can't be combined with --repeat, --until-fail, or --budget")
	}
	h.zero = meta.Epoch.Add(meta.LoadStart)
	if err := h.find(ctx, stored); err != nil {
		return nil, err
	}
	first, last := simulation.Epoch().Sub(h.zero), max(meta.FinalEnd, meta.LoadEnd)-meta.LoadStart
	if h.at < first || last > 0 && h.at > last {
		return nil, usagef("--stop-at %s: the run lasts from %s to %s", h.moment, inSeconds(first), inSeconds(last))
	}
	if h.member != "" && !slices.Contains(meta.Nodes, history.NodeID(h.member)) {
		return nil, usagef("--member %s: the run's members are %v", h.member, meta.Nodes)
	}
	if h.debug && h.member == "" {
		return nil, usagef("--debug needs --member: one of %v", meta.Nodes)
	}
	return h, nil
}

// find sets the time of the stop, and for an operation also the member.
func (h *halting) find(ctx context.Context, stored *harness.Recorded) error {
	number, isOp := strings.CutPrefix(strings.ToLower(h.moment), "op")
	if !isOp {
		length, early := strings.CutPrefix(h.moment, "-")
		var err error
		if h.at, err = units.ParseDuration(length); err != nil {
			return usagef("--stop-at %s: expected a time such as 2.5s, or an operation such as op123", h.moment)
		}
		if early {
			h.at = -h.at
		}
		return nil
	}
	id, wrong := strconv.Atoi(strings.TrimLeft(number, " :"))
	found, ops := false, 0
	err := stored.Stream.EachOp(ctx, func(op *history.Op) {
		if ops++; wrong == nil && op.ID == id {
			h.at, found = op.Call-stored.History.Meta.LoadStart, true
			if h.member == "" && slices.Contains(stored.History.Meta.Nodes, op.Answerer()) {
				h.member = string(op.Answerer())
			}
		}
	})
	if err != nil {
		return environment(err)
	}
	if !found {
		return usagef("--stop-at %s: the run has no such operation; its %d operations are numbered from op0", h.moment, ops)
	}
	return nil
}

func inSeconds(at time.Duration) string { return fmt.Sprintf("%.3fs", at.Seconds()) }

// halt returns the stop for a simulation. run returns that simulation's run, once it has begun.
func (a *app) halt(h *halting, run func() *store.Run) *simulation.Halt {
	return &simulation.Halt{At: h.zero.Add(h.at), Debug: h.debug, Then: func(ctx context.Context, all []simulation.Halted) {
		out := escape.Lines(a.err)
		fmt.Fprintf(out, "\nthe cluster is paused at %s\n", inSeconds(h.at))
		all = slices.DeleteFunc(all, func(p simulation.Halted) bool { return !p.Server || h.member != "" && p.Name != h.member })
		if len(all) == 0 {
			fmt.Fprintf(out, "%s isn't running at that time\n", cmp.Or(h.member, "the cluster"))
		}
		for _, p := range all {
			printStacks(out, p)
		}
		if h.debug && len(all) > 0 {
			awaitDelve(ctx, out, all[0], run())
		}
		fmt.Fprintln(out, "the run continues")
	}}
}

// printStacks prints the goroutines of a process that are in the store's own code. Those with the same stack are printed once.
func printStacks(w io.Writer, p simulation.Halted) {
	own := slices.DeleteFunc(slices.Clone(p.Goroutines), func(g simulation.Goroutine) bool { return len(g.Frames) == 0 })
	fmt.Fprintf(w, "\n%s has %d goroutines, %d of them in the store's own code; those that ran last come first\n", p.Name, len(p.Goroutines), len(own))
	for len(own) > 0 {
		g, had := own[0], len(own)
		own = slices.DeleteFunc(own, func(other simulation.Goroutine) bool { return slices.Equal(other.Frames, g.Frames) })
		if more := had - len(own) - 1; more > 0 {
			g.Doing += fmt.Sprintf(", and %d more with this stack", more)
		}
		fmt.Fprintf(w, "\n  %s\n", g.Doing)
		for _, f := range g.Frames {
			fmt.Fprintf(w, "      %s\n", f)
		}
	}
	fmt.Fprintln(w)
}

// delveFile has the commands that show Delve where a server's source code is.
const delveFile = "delve.init"

// awaitDelve returns when a debugger has attached to a process, or ctx ends. From then on, the cluster waits whenever that process does.
func awaitDelve(ctx context.Context, w io.Writer, p simulation.Halted, run *store.Run) {
	var commands strings.Builder
	for _, root := range p.Roots {
		fmt.Fprintf(&commands, "config substitute-path %q %q\n", root.Prefix, root.Dir)
	}
	command := fmt.Sprintf("dlv attach %d %s", p.PID, escape.Shell(p.Binary))
	if run.Write(delveFile, []byte(commands.String())) == nil { // without it, Delve only shows no source code
		command += " --init " + escape.Shell(run.File(delveFile))
	}
	fmt.Fprintf(w, "waiting for Delve to attach to %s; in another terminal, run\n   %s\n", p.Name, command)
	_ = sleep.Until(ctx, 50*time.Millisecond, func() bool { return !procs.Undebugged(p.PID) }) // the user may give up
}
