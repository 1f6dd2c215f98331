package load

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/winddown"
)

// The end of a load must not cause errors, whether its time is up, its total is reached, or it is stopped. So open requests may finish, a
// worker releases what others wait for, and a request that only another worker's next one could satisfy is withdrawn.

// stopGrace limits how long requests may stay open after a load was stopped. It equals the default timeout.
const stopGrace = 5 * time.Second

// requestsOf returns the context for the requests of a load that ends with ctx.
func requestsOf(ctx context.Context) (context.Context, context.CancelFunc) {
	requests, cancel := context.WithCancel(winddown.Context(ctx))
	unhook := context.AfterFunc(ctx, func() { time.AfterFunc(stopGrace, cancel) })
	return requests, func() {
		unhook()
		cancel()
	}
}

// loadEnd tells the workers of a workload that one of them has run out of operations.
type loadEnd struct {
	reached  context.Context
	announce context.CancelFunc
}

func newLoadEnd() loadEnd {
	reached, announce := context.WithCancel(context.Background())
	return loadEnd{reached, announce}
}

// prepare lets the worker send requests on this goroutine, until the result is called.
func (w *worker) prepare(ctx context.Context) (done func()) {
	requests, cancel := requestsOf(ctx)
	limits := &timeouts{parent: requests, limit: w.run.Plan.Timeout}
	w.limits = limits
	return func() {
		limits.close()
		cancel()
	}
}

// trackLease notes the lease under which the worker may hold a lock or a leadership, or wait for one, after its last operation.
func (w *worker) trackLease() {
	switch req := &w.Last.Request; req.Kind {
	case history.Lock, history.Campaign:
		w.blockingLease = req.Lease
		if w.Last.Result.Outcome == history.OK {
			w.heldSince = w.Last.Return
		}
	case history.Unlock, history.Resign, history.Revoke:
		if w.Last.Result.Outcome == history.OK {
			w.blockingLease = 0
		}
	}
}

// leave ends the worker's part in the load. Unless that was stopped, it holds its lock for as long as usual, or the measured waits of the
// others would be too short. The revocation of its lease is checked, but not measured.
func (w *worker) leave(ctx context.Context) {
	w.end.announce()
	if w.blockingLease != 0 {
		_ = w.run.Until(ctx, w.heldSince+w.hold)
		w.Now(w.limits.parent, history.Probe, history.Request{Kind: history.Revoke, Lease: w.blockingLease})
	}
}

// awaitsCandidate reports whether a request stays open until another client campaigns.
func awaitsCandidate(req *history.Request) bool {
	return req.Kind == history.Leader && req.Options != nil && req.Options.Stream
}

// doUntilEnd sends a request that awaits a candidate, and withdraws it when the load ends.
func (w *worker) doUntilEnd(ctx context.Context, stage history.Stage, due time.Duration, req *history.Request) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(w.end.reached, cancel)()
	w.Invoke(stage, due, req)
	result := w.Client.Do(ctx, *req)
	if result.Outcome != history.OK && ctx.Err() == context.Canceled && w.end.reached.Err() != nil {
		result = history.Result{Outcome: history.Fail, Error: history.Withdrawn}
	}
	w.Complete(req, &result)
}
