// Package load sends the load of a run. Workloads, lists of requests, programs, and load generators in other processes are each a Kind.
package load

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/harness/internal/watches"
	"github.com/whitewater-kv/whitewater/internal/plans"
)

// Kind is a way to send the load of a run. Its methods are called in this order. Close is also called after an error, and may
// be called twice.
type Kind interface {
	// Traits says what the rest of the run must know about the load.
	Traits() Traits
	// Open checks that the load is possible, and opens its connections. What it starts may last until ending ends.
	Open(ctx, ending context.Context) error
	// Prepare writes what the load expects to find. The members are already being watched.
	Prepare(ctx, ending context.Context) error
	// Send sends and records the load, and returns when that is over or ctx ends.
	Send(ctx context.Context)
	Close() error
}

// Traits is how a kind of load differs from the usual one.
type Traits struct {
	// Lead is how long before its start the load must know when that is.
	Lead time.Duration
	// Exact says that the load is sent as it is written. Faults never hold it back, and they go on if it ends before them.
	Exact bool
	// Alone says that the load has its own faults and reads, and notes its own times. Nothing runs beside it, and Prepare isn't called.
	Alone bool
}

// Choice is a kind of load, and the plans that it is for.
type Choice struct {
	Takes func(*plans.Plan) bool
	New   func(*Workloads) Kind // gets the plan's workloads, on which it may build
}

// All has the kinds of load that differ from Workloads. The first one that takes a plan sends its load.
var All = []Choice{
	{func(p *plans.Plan) bool { return len(plans.ChoicesOf(p).Program) > 0 }, func(w *Workloads) Kind { return &steps{run: w.Run} }},
	{func(p *plans.Plan) bool { return len(p.Requests) > 0 }, func(w *Workloads) Kind { return &listed{Workloads: w} }},
	{drawsCalls, func(w *Workloads) Kind { return edges{w} }},
	{func(p *plans.Plan) bool { return plans.ChoicesOf(p).Generators > 1 }, func(w *Workloads) Kind { return &generators{Workloads: w} }},
}

// Choose returns the kind of load that a run's plan asks for.
func Choose(run *live.Run, watching *watches.Set) Kind {
	usual := &Workloads{Run: run, watches: watching, targets: run.Cluster.Nodes}
	for _, choice := range All {
		if choice.Takes(&run.Plan) {
			return choice.New(usual)
		}
	}
	return usual
}
