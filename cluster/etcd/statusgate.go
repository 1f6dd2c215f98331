package etcd

import (
	"context"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// statusGate keeps Whitewater's own status requests away from a member that may have been removed, because they can crash it (etcd 21966).
// A workload's requests don't pass the gate. The zero value is open, and so is a nil gate.
type statusGate struct {
	state    atomic.Int32
	inFlight atomic.Int32
}

// The states of a statusGate.
const (
	gateOpen   = iota
	gateHeld   // requests wait, because the outcome of a removal isn't known yet
	gateClosed // requests fail, because the member has been removed
)

// gatePoll is how often those who wait for a gate look at it.
const gatePoll = 2 * time.Millisecond

var errLeaving = status.Error(codes.Unavailable, "the member is being removed")

// pass sends a status request once the gate is open. If it is closed, or ctx ends first, pass returns errLeaving instead.
func (g *statusGate) pass(ctx context.Context, send func() error) error {
	if g == nil {
		return send()
	}
	for !g.enter() {
		if g.state.Load() == gateClosed || sleep.For(ctx, gatePoll) != nil {
			return errLeaving
		}
	}
	defer g.inFlight.Add(-1)
	return send()
}

// enter counts a request before it looks at the state, so that hold can't miss it.
func (g *statusGate) enter() bool {
	g.inFlight.Add(1)
	if g.state.Load() == gateOpen {
		return true
	}
	g.inFlight.Add(-1)
	return false
}

// hold makes new requests wait, and gives those in flight time to finish. It reports whether the gate was open.
func (g *statusGate) hold(ctx context.Context) (wasOpen bool) {
	if !g.state.CompareAndSwap(gateOpen, gateHeld) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	_ = sleep.Until(ctx, gatePoll, func() bool { return g.inFlight.Load() == 0 }) // a member that doesn't answer must still be removed
	return true
}

// duringRemoval makes one attempt at a removal. The gate only opens again if no attempt so far can take effect.
func (g *statusGate) duringRemoval(ctx context.Context, attempt func() error) error {
	wasOpen := g.hold(ctx)
	err := attempt()
	switch {
	case err == nil:
		g.state.Store(gateClosed)
	case wasOpen && refusesRemoval(err):
		g.open()
	}
	return err
}

func (g *statusGate) open() { g.state.Store(gateOpen) }

// refusesRemoval reports whether a member has rejected a removal without proposing it.
func refusesRemoval(err error) bool {
	return strings.Contains(err.Error(), "unhealthy cluster") || strings.Contains(err.Error(), "not enough started members")
}
