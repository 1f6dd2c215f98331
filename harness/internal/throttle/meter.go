package throttle

import (
	"cmp"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// meter measures a store's capacity from its responses. It only measures between faults, because a fault also makes requests slow.
type meter struct {
	faults        map[int]bool // the active ones, by ID
	period        int          // counts the starts and ends of faults
	windowStart   time.Duration
	reads, writes queue // many stores answer reads at once while their writes pile up

	unserved stopwatch // runs from the first request after the last success
	outage   stopwatch // runs from the first write after the last fault until one succeeds
	resumed  bool      // a write has succeeded since the last fault
	slowest  time.Duration
}

// queue is what is known about the store's queue of reads, or of writes.
type queue struct {
	counts
	pending    int           // requests of this period that haven't returned
	fastest    time.Duration // the lowest latency
	peak       float64       // the highest throughput of any window
	overloaded bool          // in any window so far

	// The store may still work on requests that have timed out. busyUntil is when it would be done with them at its peak throughput, and
	// floodedUntil is the last such time that was more than floodBacklog away.
	busyUntil, floodedUntil time.Duration
}

// counts are the requests of one window. Queued ones are served ones that were slow.
type counts struct{ sent, served, queued, failed, timedOut int }

// reading is the result of one window.
type reading struct {
	sent     float64       // requests per second
	capacity float64       // the rate at which an overloaded store would have kept up; 0 = it isn't overloaded
	backlog  time.Duration // how long it needs for the requests that are waiting
	prompt   bool          // it serves requests without queueing them
	silent   bool          // it has served nothing for longer than an election takes, and requests time out
}

const (
	window = 500 * time.Millisecond
	// A request has been queued if it took queuedFactor times as long as the fastest one, and at least minQueued.
	queuedFactor, minQueued = 2, 100 * time.Millisecond
	// minBacklog is how many requests must be waiting in an overloaded store.
	minBacklog = 8
	// silentTempos is how long a healthy store may be silent, in multiples of history.Tempo.
	silentTempos = 4
	// floodBacklog is how much abandoned work makes a flood.
	floodBacklog = 5 * time.Second
)

// Ticket identifies a request between Begin and End.
type Ticket struct {
	queue  *queue
	sent   time.Duration
	period int
}

// Begin notes that a request is sent.
func (l *Limiter) Begin(req *history.Request) Ticket {
	if l == nil || !req.Kind.OnKeys() { // other requests, such as those for locks, may block on purpose
		return Ticket{}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	now, q := l.cfg.Now(), &l.reads
	if len(l.faults) == 0 && now-l.windowStart >= window {
		l.adapt(l.closeWindow(now, l.cfg.Tempo), now)
	}
	if !req.ReadOnly() {
		q = &l.writes
		l.outage.start(now)
	}
	l.unserved.start(now)
	q.sent++
	q.pending++
	return Ticket{q, now, l.period}
}

// End notes the result of a request.
func (l *Limiter) End(t Ticket, result *history.Result) {
	q := t.queue
	if q == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.cfg.Now()
	latency, answered := now-t.sent, result.Outcome == history.OK || result.Ambiguous()
	served := answered && !result.Aborted // an aborted compare-and-swap may never have joined the queue of writes
	slow := latency > max(minQueued, queuedFactor*cmp.Or(q.fastest, latency))
	timedOut := !served && result.Outcome == history.Unknown && latency >= minQueued // client programs word their own timeouts
	if served {
		q.fastest, l.unserved = min(cmp.Or(q.fastest, latency), max(latency, 1)), stopwatch{}
	}
	if served && q == &l.writes && len(l.faults) == 0 && !l.resumed {
		l.resumed, l.slowest = true, max(l.slowest, l.outage.elapsed(now))
	}
	if timedOut {
		q.abandon(now)
	} else if served && !slow {
		q.busyUntil, q.floodedUntil = now, min(q.floodedUntil, now)
	}
	if t.period != l.period {
		return
	}
	q.pending--
	switch {
	case served && slow:
		q.served++
		q.queued++
	case served:
		q.served++
	case timedOut:
		q.timedOut++
	default:
		q.failed++
	}
}

// SeeFault takes each change of a fault's record. A storm counts as one fault, and the steps that outlast it leave a healthy majority.
func (l *Limiter) SeeFault(f *history.Fault) {
	if l == nil || f.Storm || f.Beside {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if f.End == 0 {
		l.faults[f.ID] = true
	} else {
		delete(l.faults, f.ID)
	}
	l.restart(l.cfg.Now())
}

// SlowestRecovery returns the longest time that the store has needed to acknowledge a write after a fault had ended.
func (l *Limiter) SlowestRecovery() time.Duration {
	if l == nil {
		return 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.slowest
}

// restart begins a new period, in which earlier requests don't count.
func (m *meter) restart(now time.Duration) {
	m.period++
	m.windowStart, m.unserved, m.outage, m.resumed = now, stopwatch{}, stopwatch{}, false
	m.reads.counts, m.reads.pending = counts{}, 0
	m.writes.counts, m.writes.pending = counts{}, 0
}

// closeWindow evaluates the current window, and begins the next one.
func (m *meter) closeWindow(now, tempo time.Duration) reading {
	seconds := (now - m.windowStart).Seconds()
	r := reading{
		sent:   float64(m.reads.sent+m.writes.sent) / seconds,
		prompt: m.reads.served+m.writes.served > 0,
		silent: m.unserved.elapsed(now) > silentTempos*tempo && m.reads.timedOut+m.writes.timedOut > 0,
	}
	for _, q := range []*queue{&m.reads, &m.writes} {
		throughput := float64(q.served) / seconds
		q.peak = max(q.peak, throughput)
		accepted, backlog := q.sent-q.failed, q.pending+q.timedOut
		queueing := q.queued > 0 && 4*q.queued >= q.served
		behind := backlog >= max(minBacklog, q.served)
		if queueing && behind && q.served < accepted {
			capacity := r.sent * float64(q.served) / float64(accepted)
			r.capacity = min(capacity, cmp.Or(r.capacity, capacity))
			r.backlog = max(r.backlog, timeFor(float64(backlog), throughput))
			q.overloaded = true
		}
		r.prompt = r.prompt && !queueing && !behind
		q.counts = counts{}
	}
	m.windowStart = now
	return r
}

// abandon notes a request that has timed out. Unless the store has been overloaded, its peak throughput says nothing about its capacity.
func (q *queue) abandon(now time.Duration) {
	if !q.overloaded {
		return
	}
	q.busyUntil = max(q.busyUntil, now) + timeFor(1, q.peak)
	if q.busyUntil-now > floodBacklog {
		q.floodedUntil = q.busyUntil
	}
}

// stopwatch measures the time since its first start. The zero value hasn't been started.
type stopwatch struct {
	running bool
	since   time.Duration
}

func (s *stopwatch) start(now time.Duration) {
	if !s.running {
		s.running, s.since = true, now
	}
}

func (s *stopwatch) elapsed(now time.Duration) time.Duration {
	if !s.running {
		return 0
	}
	return now - s.since
}
