package load

import (
	"context"
	"math"
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/workloads"
)

// worker sends the operations of a workload, one at a time.
type worker struct {
	*live.Sender
	run      *live.Run
	place    int // among all clients of the load
	next     workloads.Generator
	current  history.Request // a variable would be allocated for each request
	limits   *timeouts
	patience *rand.Rand // decides when it gives up; nil = it never does
	// pausedUntil is the end of the last pause that its generator asked for. No operation is due before that.
	pausedUntil time.Duration
	unobserved  bool // its lane has yet to see its last operation

	end           loadEnd
	hold          time.Duration // for how long it keeps a lock or a leadership
	heldSince     time.Duration // when it got the last one
	blockingLease int64         // other clients may be waiting for its keys to disappear; 0 = none
}

// newWorker returns the worker with this place among all clients of the load.
func (g *loadWorkers) newWorker(place int, node history.NodeID, client cluster.Client) *worker {
	run := g.Run
	rng := run.Plan.Seed.Stream("workload "+g.load.Workload.Name, g.number, place)
	w := &worker{Sender: run.Sender(node, client), run: run, place: place, next: g.load.Workload.New(g.load.Params, place, g.shared, rng)}
	if len(run.Plan.Loads) > 1 {
		w.SetWorkload(history.WorkloadNumber(g.number + 1))
	}
	w.end, w.hold = g.end, g.load.Params.Hold
	if run.Choices.GiveUp > 0 {
		w.patience = run.Plan.Seed.Stream("patience", g.number, place)
	}
	return w
}

// closedLoop sends the next operation when the last one has returned. take counts down a load's total, of which the warm-up isn't a part.
func (w *worker) closedLoop(ctx context.Context, take func() bool) {
	defer w.prepare(ctx)()
	defer w.leave(ctx)
	for ctx.Err() == nil && w.Last.Return < w.run.LoadEnd() {
		if _, shut := w.run.Gates.Since(w.Node); shut {
			if now := w.run.Rec.Now(); now >= w.run.LoadEnd() || w.run.Until(ctx, now+gateLook) != nil {
				return
			}
			continue
		}
		w.run.Limiter.WaitLoad(ctx)
		req, ok := w.request(ctx)
		if !ok {
			return
		}
		due := w.run.Rec.Now()
		if due >= w.run.LoadEnd() || due >= w.run.LoadStart && !take() {
			return
		}
		w.load(due, req)
		if w.Last.Result.Outcome == history.Fail && w.run.Until(ctx, w.Last.Return+refusedWait) != nil {
			return
		}
	}
}

const (
	gateLook = 10 * time.Millisecond // how often a waiting worker looks whether its member's gate is open again
	// refusedWait is what a closed loop waits after a failure. A member that is down refuses at once, and clients that
	// asked again at once would record a hundred thousand refusals a second, each with its value.
	refusedWait = 50 * time.Millisecond
)

// request asks the generator, and waits where the generator asks for a pause instead.
func (w *worker) request(ctx context.Context) (history.Request, bool) {
	for {
		req, ok := w.next(w.Last)
		if !ok || req.Kind != history.Pause {
			return req, ok
		}
		until := min(w.run.Rec.Now()+time.Duration(req.Wait), w.run.LoadEnd())
		if w.run.DuringLoad(ctx, until) != nil || until >= w.run.LoadEnd() {
			return req, false
		}
		w.pausedUntil = until
	}
}

// load sends an operation of the load, or ends the load if the cluster has no room for it.
func (w *worker) load(due time.Duration, request history.Request) {
	w.current = request
	req := &w.current
	if !w.run.Budget.Admit(req) {
		return
	}
	ctx := w.limits.begin()
	if w.patience != nil && w.patience.Float64() < w.run.Choices.GiveUp {
		var cancel context.CancelFunc
		ctx, cancel = givingUp(ctx, w.patience)
		defer cancel()
	}
	stage := history.Load
	if due < w.run.LoadStart {
		stage = history.Warmup
	}
	switch {
	case awaitsCandidate(req):
		w.doUntilEnd(ctx, stage, due, req)
	case w.run.Retries(req) && !req.Step: // the steps of an operation share one time limit
		w.DoExactlyOnce(w.limits.parent, stage, due, req)
	default:
		w.Do(ctx, stage, due, req)
	}
	w.trackLease()
	w.finishOperation(ctx)
	w.limits.done()
	w.run.Overtime.Count(&w.Last)
}

// finishOperation sends the further requests of an operation that needs several. They share its time limit.
func (w *worker) finishOperation(ctx context.Context) {
	for w.Last.IsStep() {
		req, ok := w.next(w.Last)
		if !ok || !w.run.Budget.Admit(&req) {
			return
		}
		w.run.Limiter.Charge()
		w.Do(ctx, w.Last.Stage, w.Last.Due, &req)
	}
}

// givingUp returns the context of a request whose client loses patience. Each order of magnitude of that time is equally likely, so that
// any step of a request is hit now and then. A member either knows the deadline, or is surprised.
func givingUp(ctx context.Context, rng *rand.Rand) (context.Context, context.CancelFunc) {
	const shortest, longest = 200 * time.Microsecond, 50 * time.Millisecond
	after := time.Duration(float64(shortest) * math.Pow(float64(longest/shortest), rng.Float64()))
	if rng.IntN(2) == 0 {
		return context.WithTimeout(ctx, after)
	}
	ctx, cancel := context.WithCancel(ctx)
	timer := time.AfterFunc(after, cancel)
	return ctx, func() { timer.Stop(); cancel() }
}
