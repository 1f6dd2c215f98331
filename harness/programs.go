package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/harness/internal/judge"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/keyprefix"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/trial"
)

// useClientProgram has a client program send the load, and everything else, too, if the cluster has no clients of its own.
func useClientProgram(ctx context.Context, run *live.Run, programs *clients.Pool, waiting func(string)) error {
	p, c := &run.Plan, run.Cluster
	programs.Reach, run.Client = c.Reach, &programs.Program
	run.NoTransactions = !slices.Contains(programs.Program.Supports, history.Txn.Function())
	if c.Dial != nil {
		p.Dial, c.Dial = run.View.Dial(programs.DialLoad), programs.Program.Restrain(c.Dial)
		return nil
	}
	builtIn := programs.Program.BuiltIn
	run.ConnectionPerRequest = builtIn == nil || builtIn.API.Is(described.HTTP) || builtIn.API.Is(described.Redis)
	if builtIn != nil {
		builtIn.Pool, builtIn.Budget = run.Connections, run.Budget
	}
	supports := programs.Program.Supports
	c.Dial, p.NoRanges = programs.DialBest, !slices.Contains(supports, history.Range.Function())
	var tried trial.Outcome
	if slices.Contains(supports, cluster.AskWatch) {
		c.PlainWatches = true
		c.Watch = func(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error {
			w.Start = max(w.Start, tried.Revision+1, 2) // what was written before the load isn't part of the history
			return programs.Watch(ctx, w, each)
		}
	}
	defer run.Waits.For("the store to respond to its first requests")()
	tried, err := try(ctx, run, programs, waiting)
	if err != nil {
		return err
	}
	if tried.Revision == 0 && c.Watch != nil {
		return fmt.Errorf(`client %s supports watch, but its answers have no "rev"`, programs.Program.Name)
	}
	for _, warning := range tried.Warnings {
		programs.Warn(warning)
	}
	run.PresentKey, run.Routed = tried.PresentKey, tried.Route.Reads || tried.Route.Writes
	run.Sharded = tried.Route.Owner != nil
	run.Rec.UpdateMeta(func(m *history.Meta) { m.Notes = tried.Notes })
	run.Rec.UpdateMeta(func(m *history.Meta) { run.ExactlyOnce = m.Promises(history.ExactlyOnce) })
	run.RetriesWrites = run.ExactlyOnce && (builtIn != nil || programs.Program.NumbersWrites())
	tried.Route.Retries = run.RetriesWrites
	finder := leaders.NewFinder(tried.Route)
	if c.Leaderless && tried.Route.OneWriter {
		c.Serving = finder.Leader
	}
	follow, search := finder.Follow, finder.Search
	c.Dial = search(c.Dial)
	if tried.Revision > 1 && c.Prefix == "" { // checks expect the history of a store without other clients to begin at 1, as in an empty etcd
		run.View.Offset = tried.Revision - 1
	}
	if run.StartsPrograms() && len(p.Schedule) > 0 { // any member may become the leader
		follow, search = finder.Eagerly(follow), finder.Eagerly(search)
	}
	run.View.Apply(c)
	run.Rec.UpdateMeta(func(m *history.Meta) { m.KeyPrefix, m.RevisionOffset = run.View.Prefix, run.View.Offset })
	p.Dial, p.DialProbe = run.View.Dial(follow(programs.DialLoad)), run.View.Dial(search(programs.Dial))
	run.DialWitness, run.DialMember, run.LeaderReads = run.View.Dial(programs.Dial), run.View.Dial(programs.DialBest), tried.Route.Reads
	if slices.Contains(supports, cluster.AskLocalRead) {
		run.DialLocal = run.View.Dial(programs.DialLocal)
	}
	return nil
}

// try sends a few requests before the load; see package trial.
func try(ctx context.Context, run *live.Run, programs *clients.Pool, waiting func(string)) (trial.Outcome, error) {
	p, c, program := &run.Plan, run.Cluster, &programs.Program
	store := trial.Store{
		Nodes: c.Nodes, Dial: c.Dial, Reach: c.Reach, Addresses: c.Addresses, Supports: program.Supports, BuiltIn: program.BuiltIn,
		Election: c.ElectionTimeout, Timeout: p.Timeout, Waiting: waiting, Serving: run.NoteStartup, Budget: run.Budget, Running: c.Prefix != "",
		Slashes: slices.ContainsFunc(p.Loads, func(l plans.Load) bool { return strings.Contains(l.Workload.Prefix, "/") }),
	}
	store.DeletesAndSwaps = slices.ContainsFunc(p.Loads, func(l plans.Load) bool {
		kinds := l.Workload.Sends(l.Params.Mix)
		return slices.Contains(kinds, history.Delete) && slices.Contains(kinds, history.CAS)
	})
	if program.Level != program.Best {
		store.DialLoad = programs.Dial
	}
	keepKeysApart(run, programs)
	store.Dial, store.DialLoad = run.View.Dial(store.Dial), run.View.Dial(store.DialLoad)
	tried, err := trial.Run(ctx, store)
	if failed, ok := errors.AsType[*cluster.EnvironmentError](err); ok && c.Collect != nil {
		evidence, _ := c.Collect(ctx) // the error says enough without it
		if i := slices.IndexFunc(evidence, func(e history.Evidence) bool { return len(e.Exits) > 0 }); i >= 0 {
			exit := evidence[i].Exits[0]
			failed.Hint = fmt.Sprintf("the process of %s ended: %s", evidence[i].Node, exit.Status)
			failed.Tail = append(failed.Tail, exit.Tail...)
		}
	}
	return tried, err
}

// keepKeysApart gives a run a key prefix of its own, because a target file's command may start a store on existing data, or lead to one
// that runs elsewhere. A simulated store can do neither.
func keepKeysApart(run *live.Run, programs *clients.Pool) {
	builtIn := programs.Program.BuiltIn
	hasNumbersAsKeys := builtIn != nil && builtIn.API.Is(described.Maelstrom)
	sendsRawCalls := builtIn != nil && builtIn.API.Is(described.GRPC) && len(run.Choices.Program) > 0 // any field may be a key
	if run.Choices.Simulated || hasNumbersAsKeys || sendsRawCalls {
		return
	}
	if run.View.Prefix == "" {
		run.View.Prefix = keyprefix.NewShort()
	}
	programs.ShareStore()
	if builtIn != nil && run.Cluster.Prefix != "" { // trying slashes crashes some stores
		builtIn.UsePlainKeys()
	}
}

// endPrograms ends the processes of a client program after a run, and records what they did.
func endPrograms(run *live.Run, programs *clients.Pool, r *Recorded) {
	defer run.Waits.For("the client programs to exit")()
	programs.CloseIdle()
	judge.Note(r, programs.Warnings()...)
	run.Rec.UpdateMeta(func(m *history.Meta) {
		programs.Describe(m)
		if length := m.LoadEnd - m.LoadStart + run.Plan.Warmup; length >= time.Second && !run.Choices.Simulated {
			r.Fidelity.ProgramCPU, r.Fidelity.ProgramCPUPeak = programs.Cores(length)
		}
	})
}

// ownBuiltIn returns a built-in client for one run. What it learns about a cluster must not reach the runs beside it.
func ownBuiltIn(p *Plan, client clients.Program) *clients.Program {
	own := &described.Clients{API: client.BuiltIn.API, GRPC: client.BuiltIn.GRPC}
	for _, l := range p.Loads {
		own.ValueBytes = max(own.ValueBytes, int64(l.Params.ValSize))
	}
	client.BuiltIn = own
	return &client
}

// Provide builds the programs that a store lacks for a run in real time, from the packages that its target file names for simulations.
func Provide(ctx context.Context, store *target.Store) error { return fit.Provide(ctx, store) }
