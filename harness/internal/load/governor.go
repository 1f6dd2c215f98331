package load

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// unqueuedFactor is by how much latency may exceed its lowest level before the store counts as queueing.
	unqueuedFactor = 1.5
	// clearGain is the factor by which twice the clients must raise the throughput to be worth it in any case.
	clearGain = 1.4
	// minGain is the lowest such factor that can be told from noise.
	minGain = 1.1
	// minShortfall is the share of the planned rate that must be missing before the clients are halved.
	minShortfall = .02
)

// phase is what a governor is doing.
type phase int32

const (
	observing phase = iota
	doubled         // it is trying twice the clients
	halved          // it is trying half of them
)

// governor finds out whether more clients would raise the throughput, and limits them if they wouldn't. Lanes with one rate share it,
// because they may share the store's bottleneck. It only sees operations that had to wait for a client.
//
// If the backlog grows, it tries twice the clients, and keeps them if that helps. Otherwise, or if no more are allowed, it compares the
// throughput with that of half the clients. A store that is at its capacity serves as much as before, so its figures don't change.
type governor struct {
	lanes   int
	ceiling func() int   // the most clients that a lane may have at the moment
	limit   atomic.Int64 // how many it may use
	phase   atomic.Int32

	mu          sync.Mutex
	batch       batch
	unsettled   bool          // the number of clients has changed during this batch
	fastest     time.Duration // the lowest mean latency of any batch
	base, trial level
	gains       gains // at the current limit
}

func (g *governor) is(p phase) bool { return phase(g.phase.Load()) == p }

// clients returns how many of a lane's clients may work.
func (g *governor) clients(size int) int {
	limit := min(int(g.limit.Load()), g.ceiling())
	if g.is(halved) {
		return (min(limit, size) + 1) / 2
	}
	return limit
}

// isSaturated reports whether the store was at its capacity, if several experiments have tested that. g may be nil.
func (g *governor) isSaturated() (saturated, known bool) {
	if g == nil || g.gains.count < 2 {
		return false, false
	}
	return !g.gains.suffice(), true
}

// caughtUp ends an experiment, because a lane no longer has a backlog. Doubled clients stay.
func (g *governor) caughtUp() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.enter(observing)
	g.batch, g.unsettled = batch{}, false
}

func (g *governor) enter(p phase) {
	g.phase.Store(int32(p))
	g.trial, g.unsettled = level{}, true
	if p == observing {
		g.base = level{}
	}
}

func (g *governor) add(s sample) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.batch.add(s)
	if done := g.batch; done.isComplete(s.clients * g.lanes) {
		g.batch = batch{start: s.returned}
		g.evaluate(done, s)
	}
}

func (g *governor) evaluate(b batch, last sample) {
	mean, limit := b.latency/time.Duration(b.count), int(g.limit.Load())
	g.fastest = min(mean, cmp.Or(g.fastest, mean))
	unqueued := float64(mean) <= unqueuedFactor*float64(min(g.fastest, last.usual))
	canGrow := limit < g.ceiling() && b.clients >= b.count*limit*3/4
	switch {
	case unqueued && canGrow && g.gains.count == 0: // throughput has grown in proportion to the clients so far
		g.base = level{b, b}
		g.double()
	case g.unsettled:
		g.unsettled = false
	case !g.is(observing):
		g.trial.add(b)
		if g.trial.isComplete() {
			g.endExperiment()
		}
	case !last.explained && last.clients > 1:
		g.base.add(b)
		if g.base.isComplete() {
			g.beginExperiment(canGrow)
		}
	}
}

func (g *governor) beginExperiment(canGrow bool) {
	promising := g.gains.count == 0 || g.gains.areDecisive() && g.gains.suffice()
	switch shortfall := g.base.shortfall(); {
	case shortfall > 0 && canGrow && promising:
		g.double()
	case shortfall > minShortfall && !g.gains.areDecisive():
		g.enter(halved)
	default:
		g.base = level{}
	}
}

// endExperiment compares the throughputs. Suppose that latency is a constant plus a time in a queue that grows with the clients. If twice
// the clients multiply the throughput by gain, then unlimited clients multiply it by another 1/(2-gain). That is enough for the load if the
// gain exceeds 1 + shortfall.
func (g *governor) endExperiment() {
	needed := min(max(minGain, 1+g.base.shortfall()), clearGain)
	switch {
	case g.is(halved):
		g.gains.add(g.trial.throughput(), g.base.throughput(), needed)
	case g.trial.throughput() <= needed*g.base.throughput():
		g.gains.add(g.base.throughput(), g.trial.throughput(), needed)
		g.limit.Store(g.limit.Load() / 2)
	}
	g.enter(observing)
}

func (g *governor) double() {
	g.limit.Store(2 * g.limit.Load())
	g.gains = gains{}
	g.enter(doubled)
}
