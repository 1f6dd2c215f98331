// Package throttle keeps the requests of a run within what its store can serve.
package throttle

import (
	"cmp"
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// Config describes a Limiter. With neither MaxRate nor Adaptive, the limiter only observes the store.
type Config struct {
	MaxRate  float64       // requests per second; 0 = no fixed limit
	Adaptive bool          // lower the limit while the store is overloaded
	Tempo    time.Duration // see history.Tempo
	Now      func() time.Duration
	Rand     *rand.Rand
}

// Limiter is the rate limit that all requests of a run share. It is safe for concurrent use, and a nil Limiter admits everything.
type Limiter struct {
	cfg Config

	mu         sync.Mutex
	next       time.Duration // when the requests that were admitted so far are paid for
	nextProbe  time.Duration // the same for the probes' share
	adapted    float64       // the limit that follows the store's capacity; 0 = the store has kept up
	drainUntil time.Duration // when the store should have worked off its backlog
	silent     bool          // the store has stopped serving, and hasn't served promptly since
	lowest     float64       // the lowest limit at which the load dropped or delayed an operation
	meter
}

const (
	// burst is how far requests may get ahead of the limit.
	burst = 250 * time.Millisecond
	// probeShare is the part of the limit that probes may use. They take precedence, and would otherwise starve the load.
	probeShare = .5
	// minRate is the lowest adapted limit, in requests per second, unless a backlog is draining. The checks need some requests.
	minRate = 10
	// headroom is the part of the measured capacity that is used.
	headroom = .7
	// growth is the factor by which the adapted limit rises after a window without queueing, up to maxLead times the rate that was sent.
	growth, maxLead = 1.15, 3
)

// New returns a limiter that has seen no request.
func New(cfg Config) *Limiter {
	l := &Limiter{cfg: cfg}
	l.faults = map[int]bool{}
	l.restart(cfg.Now())
	return l
}

// Allow reports whether an operation of an open loop may be sent now. The caller drops it otherwise, so no backlog builds up.
func (l *Limiter) Allow() bool {
	if l == nil {
		return true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.limits() { // the usual case, which needs no clock
		return true
	}
	now := l.cfg.Now()
	if l.next > now+burst {
		rate := l.rate(now)
		l.lowest = min(cmp.Or(l.lowest, rate), rate)
		return false
	}
	l.reserve(&l.next, 1)
	return true
}

// limits reports whether there is a limit at the moment. The caller holds mu.
func (l *Limiter) limits() bool { return l.cfg.MaxRate > 0 || l.adapted > 0 || l.silent }

// Wait blocks until a request may be sent, or until ctx ends.
func (l *Limiter) Wait(ctx context.Context) {
	if l != nil {
		l.wait(ctx, &l.next, 1)
	}
}

// WaitLoad is Wait for an operation of a closed loop. If it has to wait, the run's throughput is that of the limit, which Describe records.
func (l *Limiter) WaitLoad(ctx context.Context) {
	if !l.Allow() {
		l.Wait(ctx)
	}
}

// WaitProbe is Wait for a request that competes with the load.
func (l *Limiter) WaitProbe(ctx context.Context) {
	if l != nil {
		l.wait(ctx, &l.nextProbe, probeShare)
		l.Charge()
	}
}

// Charge counts a request that can't wait. Later requests make up for it.
func (l *Limiter) Charge() {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reserve(&l.next, 1)
}

func (l *Limiter) wait(ctx context.Context, next *time.Duration, share float64) {
	l.mu.Lock()
	delay := l.reserve(next, share)
	l.mu.Unlock()
	if delay > 0 {
		_ = sleep.For(ctx, delay) // the caller's request has the same context
	}
}

// reserve books a request against a share of the limit, and returns how long it must wait. The cost has jitter, because a load that goes
// round the members at a constant rate could otherwise get through to the same member each time. The caller holds mu.
func (l *Limiter) reserve(next *time.Duration, share float64) time.Duration {
	now := l.cfg.Now()
	rate := share * l.rate(now)
	if rate == 0 {
		return 0
	}
	turn := max(*next, now)
	*next = turn + timeFor(.5+l.cfg.Rand.Float64(), rate)
	return turn - now - burst
}

// Rate returns the current limit in requests per second, or 0 if there is none.
func (l *Limiter) Rate() float64 {
	if l == nil {
		return 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.rate(l.cfg.Now())
}

func (l *Limiter) rate(now time.Duration) float64 {
	rate := l.adapted
	if l.silent { // if it stays silent at the lowest rate, it has really stalled
		rate = minRate
	}
	if rate == 0 {
		return l.cfg.MaxRate
	}
	switch { // the store needs spare capacity to catch up
	case now < l.drainUntil:
		rate /= 2
	case len(l.faults) > 0:
		rate = max(minRate, rate/2)
	}
	return min(rate, cmp.Or(l.cfg.MaxRate, rate))
}

// adapt sets the limit after a window of measurements. The caller holds mu.
func (l *Limiter) adapt(r reading, now time.Duration) {
	switch {
	case !l.cfg.Adaptive:
	case r.capacity > 0:
		limit := max(minRate, headroom*r.capacity)
		l.adapted, l.drainUntil = min(limit, cmp.Or(l.adapted, limit)), now+r.backlog
	case r.silent:
		l.silent = true
	case r.prompt && l.silent:
		l.silent = false
	case r.prompt && l.adapted < maxLead*r.sent:
		l.adapted, l.drainUntil = growth*l.adapted, 0
	}
}

// Describe records whether the load was limited, and whether the store was flooded.
func (l *Limiter) Describe(m *history.Meta) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	m.RateLimit, m.RateLowered = l.lowest, l.lowest > 0 && l.lowest != l.cfg.MaxRate
	m.FloodedUntil = max(l.reads.floodedUntil, l.writes.floodedUntil)
}

// timeFor returns how long some requests take at a rate.
func timeFor(requests, rate float64) time.Duration {
	return time.Duration(requests / rate * float64(time.Second))
}
