package harness

import (
	"context"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/workloads"
)

// lane is the part of an open loop that goes to one member. The members get fixed shares of the operations, because one that refuses at
// once would otherwise get most of them, and a slow one hardly any.
//
// A free worker takes the lane's next operation, and waits until it is due. So an operation is only late if all workers are busy, and
// there is no queue that could grow. Before the last free worker sends, the lane adds another one, up to the load's limit.
type lane struct {
	group   *loadWorkers
	first   []*worker // that it starts with; they never rest
	working *sync.WaitGroup

	mu       sync.Mutex
	pace     workloads.Pace // counted from the start of the warm-up
	overtime bool           // the pace is that of the overtime
	taken    int            // operations of that pace
	quota    int            // how many may be taken; noQuota = until the time is up
	until    time.Duration  // when the load would go on if it had no end

	free      int       // workers whose operations aren't due yet
	resting   []*worker // added ones that aren't needed now
	size      int       // all workers
	starting  bool      // a process for another worker
	stuck     bool      // no worker can be added, whatever the limit is
	exhausted bool      // there is no free worker, and none could be added at once
	waits     waitTally
}

const noQuota = -1

// turn is an operation that a worker has taken.
type turn struct {
	due     time.Duration
	early   bool // it is one of the lane's first, so the store had little else to do
	crowded bool // the lane has about as many operations in flight as it can have
	waited  bool // it was due before a worker was free
}

// startOpenLoop starts the workers of a load that has a pace.
func (g *loadWorkers) startOpenLoop(ctx context.Context, working *sync.WaitGroup, pace workloads.Pace) {
	total := g.load.Total
	for n := 0; total > 0 && pace(n) < g.run.plan.Warmup; n++ { // the warm-up comes on top
		total++
	}
	lanes := map[history.NodeID]*lane{}
	for _, w := range g.workers {
		if lanes[w.node] == nil {
			lanes[w.node] = &lane{group: g, working: working, pace: pace, quota: noQuota, until: g.run.end}
			g.lanes = append(g.lanes, lanes[w.node])
		}
		l := lanes[w.node]
		l.first = append(l.first, w)
		l.size++
		if total > 0 {
			l.quota = max(l.quota, 0) + share(total, w.place, g.load.Clients)
			l.until = min(g.run.start+pace(total), g.run.end)
		}
	}
	for _, l := range g.lanes { // no worker may find itself alone before the others have started
		l.mu.Lock()
		defer l.mu.Unlock()
	}
	for _, w := range g.workers {
		lanes[w.node].start(ctx, w)
	}
}

// place returns the number that the lane's n-th operation, or its n-th worker, has among all those of the load.
func (l *lane) place(n int) int {
	return n/len(l.first)*l.group.load.Clients + l.first[n%len(l.first)].place
}

// start has a worker send operations until none is left for it. The caller holds mu.
func (l *lane) start(ctx context.Context, w *worker) {
	next, more := l.take()
	l.working.Go(func() {
		w.limits = &timeouts{parent: ctx, limit: w.run.plan.Timeout}
		defer w.limits.close()
		for more && l.carryOut(ctx, w, next) {
			next, more = l.next(w)
		}
		if !more && w == l.first[0] { // the load lasts until the next operation would be due, or its rate would seem higher than it is
			_ = w.run.until(ctx, l.until)
		}
	})
}

// next returns a worker's next operation. An added worker rests while there are enough others, because some requests depend on what
// their worker has seen recently.
func (l *lane) next(w *worker) (turn, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w.place >= l.group.load.Clients && l.free >= len(l.first) {
		l.resting = append(l.resting, w)
		return turn{}, false
	}
	return l.take()
}

// take returns the next operation, or false if there is none. The caller holds mu.
func (l *lane) take() (turn, bool) {
	d := l.group.run
	if l.taken == l.quota {
		return turn{}, false
	}
	due := d.start + l.pace(l.place(l.taken))
	if due >= d.end && !l.overtime {
		if d.overtime == nil || l.quota != noQuota {
			return turn{}, false
		}
		l.pace, l.taken, l.overtime = d.overtimePace(), 0, true
		return l.take()
	}
	l.taken++
	l.free++
	l.exhausted = l.exhausted && due < d.rec.Now()
	nearLimit := l.size > len(l.first) && l.place(l.size+earlyOperations) >= l.group.load.MostClients
	return turn{
		due:     due,
		early:   l.taken <= earlyOperations && !l.overtime,
		crowded: l.exhausted || nearLimit && l.free == 1 && len(l.resting) == 0,
		waited:  l.exhausted,
	}, true
}

// carryOut sends an operation when it is due, and reports whether the worker should go on. What is still waiting when the load ends is
// counted, not sent. Operations that fall due while the member's gate is shut are not part of the load; earlier ones wait until it opens.
func (l *lane) carryOut(ctx context.Context, w *worker, t turn) bool {
	d := w.run
	_ = d.duringLoad(ctx, min(t.due, d.loadEnd()))
	if t.due >= d.loadEnd() || ctx.Err() != nil && t.due >= d.interruption() {
		return false
	}
	since, shut := d.gates.since(w.node)
	if shut && t.due >= since {
		l.skip(t.due >= d.loadStart)
		return true
	}
	for shut && d.rec.Now() < d.loadEnd() && d.until(ctx, d.rec.Now()+gateLook) == nil {
		_, shut = d.gates.since(w.node)
	}
	if ctx.Err() != nil || shut || d.rec.Now() >= d.lastChance(t) {
		l.skip(false)
		l.leave(t)
		return true
	}
	l.occupy(ctx)
	req, ok := w.request(ctx)
	if !ok {
		l.retire(w)
		return false
	}
	w.load(max(t.due, w.pausedUntil), req)
	if t.early || t.crowded {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.waits.add(t, &w.last, d.loadStart, l.size)
	}
	return true
}

// lastChance returns until when an operation is still sent. An overloaded store must not spend the whole load on the warm-up.
func (d *drive) lastChance(t turn) time.Duration {
	const lateTimer = 100 * time.Millisecond // must not make the last operation look unanswered
	switch {
	case t.due < d.loadStart:
		return d.loadStart + d.plan.Duration/2
	case t.waited:
		return d.loadEnd()
	}
	return d.loadEnd() + lateTimer
}

// skip notes that a worker doesn't send the operation that it has taken. With replace, a later one takes its place in the load's total.
func (l *lane) skip(replace bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.free--
	if replace && l.quota != noQuota {
		l.quota++
	}
}

// leave counts an operation that was due and is not sent any more.
func (l *lane) leave(t turn) {
	d := l.group.run
	if t.due < d.loadStart {
		return
	}
	d.unsent.add(int((t.due - d.loadStart) / time.Second))
	if t.waited {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.waits.waited++
	}
}

// occupy notes that a worker is about to send, and sees to it that another one is free.
func (l *lane) occupy(ctx context.Context) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.free--
	spare := 1
	if l.group.run.plan.serial { // a process takes a while to start
		spare = (len(l.first) + 1) / 2
	}
	if l.free >= spare || !l.hasMore() {
		return
	}
	if last := len(l.resting) - 1; last >= 0 {
		l.start(ctx, l.resting[last])
		l.resting = l.resting[:last]
	} else if l.place(l.size) < l.group.load.MostClients && !l.starting && !l.stuck {
		l.grow(ctx)
	}
	l.exhausted = l.free == 0
}

// hasMore reports whether another worker would get an operation. The caller holds mu.
func (l *lane) hasMore() bool {
	d := l.group.run
	return l.taken != l.quota && d.start+l.pace(l.place(l.taken)) < d.loadEnd()
}

// grow adds a worker. It shares a connection, unless it needs a process of its own. The caller holds mu.
func (l *lane) grow(ctx context.Context) {
	d, place, peer := l.group.run, l.place(l.size), l.first[l.size%len(l.first)]
	if !d.plan.serial {
		l.size++
		l.start(ctx, l.group.newWorker(place, peer.node, peer.client))
		return
	}
	l.starting = true
	l.working.Go(func() {
		client, err := l.group.dial(ctx, peer.node)
		l.mu.Lock()
		defer l.mu.Unlock()
		l.starting = false
		if err != nil {
			l.stuck = true
			d.log.Warn("no more clients can be added", "node", peer.node, "error", err)
			return
		}
		l.size++
		l.start(ctx, l.group.newWorker(place, peer.node, client))
	})
}

// retire notes that a worker has no more requests. If that is so for an added one, further ones wouldn't have any either.
func (l *lane) retire(w *worker) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stuck = l.stuck || w.place >= l.group.load.Clients
}
