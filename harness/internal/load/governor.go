package load

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// A batch has as many operations as there are clients, but at least minBatch, and lasts at least minBatchTime.
	minBatch, minBatchTime = 32, 150 * time.Millisecond
	// batchesPerLevel is how many batches measure the throughput with one number of clients. The best one counts, in case of a stall.
	batchesPerLevel = 2
	// unqueuedFactor is by how much latency may exceed its lowest level before the store counts as queueing.
	unqueuedFactor = 1.5
	// clearGain is the factor by which twice the clients must raise the throughput to be worth it in any case.
	clearGain = 1.4
	// decisiveVotes is how many experiments must agree.
	decisiveVotes = 2
)

// governor finds out whether more clients would raise the throughput, and limits them if they wouldn't. All lanes share it, because they
// may share the store's bottleneck. It only sees operations that had to wait for a client.
//
// While latency stays at its lowest level, throughput grows with the clients, so their limit doubles. If the backlog keeps growing at the
// limit, the governor briefly halves the clients. A store that is at its capacity serves as much as before, so its figures don't change.
type governor struct {
	lanes   int
	ceiling func() int   // the most clients that a lane may have at the moment
	limit   atomic.Int64 // how many it may use
	halved  atomic.Bool  // an experiment is under way

	mu               sync.Mutex
	batch            batch
	settled          bool          // a batch has passed since the number of clients changed
	fastest          time.Duration // the lowest mean latency of any batch
	full, half       level
	helps, saturated int // the results of the experiments at the current limit
}

// sample is an operation that has waited for a client, with the state of its lane.
type sample struct {
	due, sent, returned time.Duration
	clients             int
	usual               time.Duration // see waitTally.usualLatency
	served              bool
	explained           bool // the lane needs no experiment
}

// batch has the sums of some consecutive samples.
type batch struct {
	start, end    time.Duration
	count, served int
	clients       int
	latency, lag  time.Duration
}

// level has the batches with one number of clients.
type level struct {
	batches     int
	throughput  float64 // of a lane, by Little's law
	first, last batch
}

// clients returns how many of a lane's clients may work.
func (g *governor) clients(size int) int {
	limit := min(int(g.limit.Load()), g.ceiling())
	if g.halved.Load() {
		return (min(limit, size) + 1) / 2
	}
	return limit
}

// isSaturated reports whether the store was at its capacity, if any experiment has shown that. g may be nil.
func (g *governor) isSaturated() (saturated, known bool) {
	if g == nil {
		return false, false
	}
	return g.saturated > g.helps, g.saturated != g.helps
}

// caughtUp ends an experiment, because a lane no longer has a backlog.
func (g *governor) caughtUp() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.restart()
}

func (g *governor) restart() {
	g.batch, g.full, g.half, g.settled = batch{}, level{}, level{}, false
	g.halved.Store(false)
}

func (g *governor) add(s sample) {
	g.mu.Lock()
	defer g.mu.Unlock()
	b := &g.batch
	b.start, b.end = cmp.Or(b.start, s.sent), s.returned
	b.count++
	if s.served {
		b.served++
	}
	b.clients += s.clients
	b.latency += s.returned - s.sent
	b.lag += s.sent - s.due
	if b.count >= max(minBatch, s.clients*g.lanes) && b.end-b.start >= minBatchTime {
		done := *b
		g.batch = batch{start: s.returned}
		g.evaluate(done, s)
	}
}

func (g *governor) evaluate(b batch, last sample) {
	mean, limit := b.latency/time.Duration(b.count), int(g.limit.Load())
	g.fastest = min(mean, cmp.Or(g.fastest, mean))
	unqueued := float64(mean) <= unqueuedFactor*float64(min(g.fastest, last.usual))
	canGrow := limit < g.ceiling()
	switch {
	case unqueued && canGrow && b.clients >= b.count*limit*3/4:
		g.double()
	case !g.settled:
		g.settled = true
	case g.halved.Load():
		g.half.add(b)
		if g.half.batches == batchesPerLevel {
			g.vote(canGrow)
		}
	case !last.explained && last.clients > 1 && max(g.helps, g.saturated) < decisiveVotes:
		g.full.add(b)
		if g.full.batches == batchesPerLevel {
			g.beginExperiment()
		}
	}
}

func (g *governor) beginExperiment() {
	const minShortfall = .02
	if g.full.shortfall() < minShortfall {
		g.full = level{}
		return
	}
	g.settled = false
	g.halved.Store(true)
}

// vote ends an experiment. If latency is a constant plus a time in a queue that grows with the clients, and twice the clients
// have multiplied the throughput by gain, then unlimited clients would multiply it by another 1/(2-gain).
// That is enough for the load if the gain exceeds 1 + shortfall.
func (g *governor) vote(canGrow bool) {
	if g.full.throughput > g.half.throughput*min(clearGain, 1+g.full.shortfall()) {
		g.helps++
	} else {
		g.saturated++
	}
	g.restart()
	if g.helps == decisiveVotes && canGrow {
		g.double()
	}
}

func (g *governor) double() {
	g.limit.Store(2 * g.limit.Load())
	g.helps, g.saturated = 0, 0
	g.restart()
}

func (l *level) add(b batch) {
	if l.batches == 0 {
		l.first = b
	}
	l.batches++
	l.last = b
	servedShare := float64(b.served) / float64(b.count)
	l.throughput = max(l.throughput, servedShare*float64(b.clients)/b.latency.Seconds())
}

// shortfall returns the share of the planned rate that wasn't sent, which is how fast the lag behind the plan has grown.
func (l *level) shortfall() float64 {
	growth := l.last.lag/time.Duration(l.last.count) - l.first.lag/time.Duration(l.first.count)
	elapsed := (l.last.start + l.last.end - l.first.start - l.first.end) / 2
	return float64(growth) / float64(elapsed)
}
