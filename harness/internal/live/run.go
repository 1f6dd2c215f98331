// Package live has what the parts of a run share while it goes on: the cluster, the clock, the way to send and record an operation, and
// what the answers have shown so far.
package live

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/harness/internal/footprint"
	"github.com/whitewater-kv/whitewater/harness/internal/throttle"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/machine/valuetrace"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/stores/connpool"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
	"github.com/whitewater-kv/whitewater/internal/stores/view"
	"github.com/whitewater-kv/whitewater/store"
)

// Run is a plan being carried out on a running cluster.
type Run struct {
	Plan    plans.Plan
	Choices plans.Choices // of the plan
	Cluster *cluster.Cluster
	Rec     *history.Recorder
	Log     *slog.Logger
	Folder  *store.Run // nil = the run has none
	Meter   *footprint.Meter
	Budget  *storebudget.Budget // of an existing cluster; nil = the cluster is the run's own
	Limiter *throttle.Limiter   // nil = requests are neither limited nor observed
	Startup time.Duration       // see history.Meta
	Stormy  bool                // the schedule has a storm
	Waits   *Waits              // nil = long waits aren't shown
	Access
	Resources

	Start, End time.Duration // of the load as planned, warm-up included
	LoadStart  time.Duration // of its measured part
	Overtime   *Overtime     // nil = the load ends on time
	// StuckSince is when the checkpoint began at which the members never converged; 0 = there was none. They have been healed since then.
	StuckSince   time.Duration
	FinishedAt   atomic.Int64 // when the load had really ended; 0 = it hasn't
	stopped      atomic.Int64 // see Interruption
	measuredFrom atomic.Int64 // LoadStart, for what runs since before the load

	Gates         Gates
	Drains        Drains
	Reigns        Reigns
	Silences      Silences
	Written       WrittenKeys
	Values        *valuetrace.Tracer // nil = values aren't traced
	ReadsWork     atomic.Bool        // a Get has succeeded
	Polls         Polls
	WitnessWrites WitnessWrites
	// Acknowledged counts the puts that have succeeded at face value, in a run with a storm.
	Acknowledged atomic.Int64
	// UnmeasuredRetries counts the requests of the preload and of the final reads that were sent again.
	UnmeasuredRetries atomic.Int64
	answeredRetries   atomic.Int64 // writes of the load that succeeded after an attempt with an unknown outcome
	// Interrupted says that the user waits for the run to end, so it isn't extended for more evidence.
	Interrupted atomic.Bool

	// Background has the goroutines that outlast the load.
	Background sync.WaitGroup
	// Redactor removes the run's secrets from the output of other programs.
	Redactor secrets.Redactor
}

// Access says how a run reaches a store that has a client program, or data of its own. The zero value is for the cluster's own clients.
type Access struct {
	Client *clients.Program // nil = the driver has its own
	View   view.View        // hides the data that the store started with
	// DialLocal opens a client that reads a member's own state; nil = the usual reads do that, or none does.
	DialLocal clients.Dialler
	// DialWitness and DialMember open clients that only ask their own member, at the load's level and at the strictest one. nil = the
	// cluster's clients do that, and read each member's own copy.
	DialWitness, DialMember clients.Dialler
	// PresentKey is read to see whether a member serves, if the store's absent keys look like errors; "" = any key will do.
	PresentKey     string
	LeaderReads    bool // only the leader serves reads
	NoTransactions bool // the load's clients can't send them, so a preload has plain writes
	// ExactlyOnce says that the store has made that promise, and RetriesWrites that its client can also retry a write.
	ExactlyOnce, RetriesWrites bool

	Connections *connpool.Pool // of the built-in clients
	// ConnectionPerRequest says that each open request may need its own connection, and Routed that all of them may go to one member.
	ConnectionPerRequest, Routed bool
	Sharded                      bool // each member only serves some keys
}

// New returns a run whose load hasn't begun.
func New(c *cluster.Cluster, plan plans.Plan, rec *history.Recorder, log *slog.Logger) *Run {
	r := &Run{
		Plan: plan, Choices: *plans.ChoicesOf(&plan), Cluster: c, Rec: rec, Log: log,
		Meter: new(footprint.Meter), Stormy: plan.Schedule.HasStorm(),
	}
	r.Limiter = r.newLimiter()
	r.Connections = &connpool.Pool{UnderFaults: underFaults(&plan), Undisturbed: Undisturbed(&plan)}
	return r
}

// Undisturbed reports whether a run has neither faults nor simulated sockets; see connpool.Pool.
func Undisturbed(plan *plans.Plan) bool {
	return !underFaults(plan) && !plans.ChoicesOf(plan).Simulated
}

func underFaults(plan *plans.Plan) bool {
	return len(plan.Schedule) > 0 || len(plans.ChoicesOf(plan).Program) > 0
}

// Begin sets the times of the load.
func (r *Run) Begin(start time.Duration) {
	r.Start = start
	r.LoadStart = r.Start + r.Plan.Warmup
	r.End = r.LoadStart + r.Plan.Duration
	r.measuredFrom.Store(int64(r.LoadStart))
	if r.Stormy {
		r.Overtime = newOvertime(r.End + r.Plan.Overtime + r.stormDelay() + r.StormOvertime())
	} else if r.Plan.Overtime > 0 {
		r.Overtime = newOvertime(r.End + r.Plan.Overtime)
	}
}

// Interruption is when the load was ended early: the time of the first call.
func (r *Run) Interruption() time.Duration {
	r.stopped.CompareAndSwap(0, int64(r.Rec.Now()))
	return time.Duration(r.stopped.Load())
}

// ElectionTimeout returns that of the members, or a guess.
func (r *Run) ElectionTimeout() time.Duration {
	return cmp.Or(r.Cluster.ElectionTimeout, time.Second)
}

// Until waits for a moment on the run's clock.
func (r *Run) Until(ctx context.Context, at time.Duration) error {
	wait := at - r.Rec.Now()
	if wait <= 0 {
		return ctx.Err()
	}
	return sleep.For(ctx, wait)
}

// WithTimeout limits a wait for the real machine. A simulation is limited as a whole, so it gets no timer.
func (r *Run) WithTimeout(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if r.Choices.Simulated {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, limit)
}

// AfterLoad is a time limit for reading what the load has written: as long as the load took, if that is longer than the least one.
func (r *Run) AfterLoad(least time.Duration) time.Duration {
	return max(least, min(r.Rec.Now(), r.LoadEnd())-r.Start)
}
