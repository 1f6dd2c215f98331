// Package storebudget limits what a run takes from a store that others are using: connections, requests per second, and bytes.
//
// The trial, the preload, the load, the final reads, and the cleanup all draw on one Budget. Package quota sets its limits from what the
// store reports.
package storebudget

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/connpool"
)

// Budget is safe for concurrent use once its limits are set. A nil Budget, as for a store that Whitewater has launched, permits everything.
type Budget struct {
	// Connections enforces the limit on connections for the built-in clients.
	Connections connpool.Pool

	maxConnections     int
	reportsConnections bool
	pace               pace
	space              space
	lateUntil          atomic.Int64 // in Unix nanoseconds; see AwaitLateWrites
}

// New returns a budget that paces unmeasured requests at a rate per second; 0 = as fast as the store responds.
func New(rate float64) *Budget {
	b := &Budget{}
	b.Connections.KeepsAbandoned, b.pace.rate = true, rate
	return b
}

type contextKey struct{}

// With returns a context that carries the budget to a driver's cleanup.
func With(ctx context.Context, b *Budget) context.Context {
	return context.WithValue(ctx, contextKey{}, b)
}

// From returns the budget of a context, or nil.
func From(ctx context.Context) *Budget {
	b, _ := ctx.Value(contextKey{}).(*Budget)
	return b
}

// LimitConnections sets how many connections a member may get. reported says that the number follows from the member's own limits.
func (b *Budget) LimitConnections(node history.NodeID, connections int, reported bool) {
	b.Connections.SetLimit(node, connections)
	if b.maxConnections == 0 || connections < b.maxConnections {
		b.maxConnections, b.reportsConnections = connections, reported
	}
}

// MaxConnections returns the lowest limit of any member, or 0 if there is none.
func (b *Budget) MaxConnections() int {
	if b == nil {
		return 0
	}
	return b.maxConnections
}

// ReportsConnections reports whether that limit is the store's own, and not an assumption.
func (b *Budget) ReportsConnections() bool { return b != nil && b.reportsConnections }

// Returned takes the result of every request.
func (b *Budget) Returned(req *history.Request, result *history.Result) {
	if b == nil {
		return
	}
	b.space.returned(req, result)
	if result.Outcome == history.OK {
		return
	}
	if isThrottled(result) {
		b.BackOff(defaultBackOff)
	}
	if MayTakeEffectLater(req, result) {
		b.expectLateWrite(result.Error == history.Cancelled)
	}
}

// Send sends a request that isn't part of the history. Its timeout begins when the budget admits it. While the store throttles us, it
// tries again.
func (b *Budget) Send(ctx context.Context, client cluster.Client, req history.Request, timeout time.Duration) history.Result {
	const maxAttempts = 5
	if !b.Admit(&req) {
		return history.Result{Outcome: history.Fail, Error: history.Unsent + "the store has no room for it"}
	}
	for attempt := 1; ; attempt++ {
		b.Wait(ctx)
		limited, cancel := context.WithTimeout(ctx, timeout)
		result := client.Do(limited, req)
		cancel()
		if b == nil || !isThrottled(&result) || attempt == maxAttempts {
			b.Returned(&req, &result)
			return result
		}
		b.BackOff(defaultBackOff)
	}
}
