package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/faults"
	"github.com/whitewater-kv/whitewater/harness/internal/final"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/harness/internal/load"
	"github.com/whitewater-kv/whitewater/harness/internal/watches"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/dialog"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
	"github.com/whitewater-kv/whitewater/internal/machine/winddown"
	"github.com/whitewater-kv/whitewater/internal/plans"
)

// Drive carries out a run on its cluster and records it, unless that cluster is lost before the end: load and faults, healing,
// convergence, final reads, evidence. When ctx ends early the load stops and the rest is still done. The error says what kept the run
// from being carried out; what was recorded until then can be judged. Programs call Run, which prepares the run.
func Drive(ctx context.Context, run *live.Run) error {
	if err := faults.Place(run); err != nil {
		return err
	}
	watching, stopWatching := context.WithCancel(winddown.Context(ctx))
	defer run.Background.Wait()
	defer stopWatching()
	defer run.Rec.UpdateMeta(run.DescribeLimits)
	if run.Cluster.Lost == nil {
		return carryOut(ctx, watching, run)
	}
	loading, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	ending, giveUp := context.WithCancelCause(watching)
	run.Background.Go(func() {
		if err := run.AwaitLoss(watching); err != nil { // nothing that follows the load is possible either
			giveUp(err)
			stop(err)
		}
	})
	err := carryOut(loading, ending, run)
	return cmp.Or(context.Cause(ending), err)
}

// carryOut does the run: the load until ctx ends, and everything that outlives the load until ending does.
func carryOut(ctx, ending context.Context, run *live.Run) (err error) {
	watching := watches.New(run)
	kind := load.Choose(run, watching)
	defer func() { err = errors.Join(err, kind.Close()) }()
	connected := run.Waits.For("the clients to connect")
	err = kind.Open(ctx, ending)
	connected()
	if err != nil {
		return err
	}
	if kind.Traits().Alone {
		kind.Send(ctx)
		return final.Collect(ending, run, false)
	}
	run.Background.Go(func() { run.PollStatuses(ending) })
	watching.Observe(ending)
	prepared := run.Waits.For("the workload's setup")
	err = kind.Prepare(ctx, ending)
	prepared()
	if err != nil && ctx.Err() != nil { // whoever has stopped the run says why
		run.Rec.UpdateMeta(func(m *history.Meta) { m.Interrupted = true })
		return nil
	}
	if err != nil {
		return err
	}
	loadAndBreak(ctx, run, kind)
	if err := final.Heal(ending, run); err != nil {
		return err
	}
	// The final reads mustn't compete with the load's connections. After faults, closing a client program could delay the recovery's timing.
	run.Connections.CloseIdle()
	if run.ConnectionPerRequest && run.StartsPrograms() && len(run.Plan.Schedule) == 0 {
		if err := kind.Close(); err != nil {
			return err
		}
	}
	recovered := final.Read(ending, run, watching)
	return final.Collect(ending, run, !recovered)
}

// loadAndBreak runs the load and the faults side by side, and notes when the load began and ended.
func loadAndBreak(ctx context.Context, run *live.Run, kind load.Kind) {
	traits := kind.Traits()
	injector := faults.Prepare(ctx, run, traits.Exact)
	measured := run.Meter.Others(run.Rec.Now)
	unhook := context.AfterFunc(ctx, func() { run.Interruption() })
	run.Begin(run.Rec.Now() + traits.Lead)
	run.Rec.UpdateMeta(func(m *history.Meta) {
		m.LoadStart, m.Planned = run.LoadStart, run.Plan.Schedule.Faults()
		if from, to := plans.RestOf(run.Plan.Loads); to > from {
			m.RestStart, m.RestEnd = run.LoadStart+from, run.LoadStart+to
		}
	})

	breaking, stopBreaking := context.WithCancel(ctx)
	var injecting sync.WaitGroup
	injecting.Go(func() { injector.Run(breaking) })
	kind.Send(ctx)
	if traits.Exact {
		injecting.Wait()
	}
	stopBreaking()
	healed := run.Waits.For("the last fault to heal")
	injecting.Wait()
	healed()

	unhook()
	end := run.Rec.Now()
	if ctx.Err() != nil {
		end = run.Interruption() // healing may have taken a while since then
	}
	measured()
	run.Rec.UpdateMeta(func(m *history.Meta) {
		m.LoadEnd, m.Interrupted = min(end, run.LoadEnd()), ctx.Err() != nil
		run.Reigns.Describe(m)
		run.DescribeLimits(m)
	})
	run.CoverRetries()
	run.FinishedAt.Store(int64(end))
}

// canGenerate says that this program calls MaybeGenerate. Otherwise, a generator would run the rest of its main function.
var canGenerate atomic.Bool

// MaybeGenerate sends a part of a run's load, if the harness has started this process for that, and reports whether it was. Programs that
// use Config.Generators call it first in main. The drivers are those that open clients, by their Join.
func MaybeGenerate(drivers []cluster.Driver) bool {
	canGenerate.Store(true)
	if os.Getenv(load.GeneratorVariable) == "" {
		return false
	}
	os.Unsetenv(load.GeneratorVariable)
	defer room.SteadyHeap()()
	g := load.NewGenerator(drivers)
	defer g.End()
	if err := dialog.Serve(os.Stdin, os.Stdout, g.Answer); err != nil {
		fmt.Fprintln(os.Stderr, "whitewater's load generator:", err)
	}
	return true
}
