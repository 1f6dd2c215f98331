package load

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/workloads"
)

// lane is the part of an open loop that goes to one member. The members get fixed shares of the operations, because one that refuses at
// once would otherwise get most of them, and a slow one hardly any.
//
// A free worker takes the lane's next operation, and waits until it is due. So an operation is only late if all workers are busy, and
// there is no queue that could grow. Before the last free worker sends, the lane adds another one, up to the limits of the load and
// of its governor.
type lane struct {
	group   *loadWorkers
	first   []*worker // that it starts with; they only rest if the governor says so
	working *sync.WaitGroup

	mu       sync.Mutex
	pace     workloads.Pace // counted from the start of the warm-up
	overtime bool           // the planned end has passed
	taken    int            // operations of that pace
	quota    int            // how many may be taken; noQuota = until the time is up
	until    time.Duration  // when the load would go on if it had no end

	free      int       // workers whose operations aren't due yet
	resting   []*worker // those that aren't needed or allowed now
	size      int       // all workers
	starting  bool      // a process for another worker
	stuck     bool      // no worker can be added, whatever the limit is
	capped    bool      // the governor has kept it from adding a worker
	limitedBy string    // the limit that has kept it from adding a worker; "" = none
	reads     share
	writes    share
	waits     waitTally
	unsent    []int64 // by second, of the operations whose kind was never chosen
}

const noQuota = -1

// turn is an operation that a worker has taken.
type turn struct {
	due     time.Duration
	early   bool // it is one of the lane's first, so the store had little else to do
	crowded bool // the lane has about as many operations in flight as it can have
	waited  bool // it was due before a worker was free
	overdue bool // it was already late when the workers ran out, because this process was held up
	clients int  // how many workers were active
	rests   bool // the worker gets no operation now, but may get one later
}

// startOpenLoop starts the workers of a load that has a pace.
func (g *loadWorkers) startOpenLoop(ctx context.Context, working *sync.WaitGroup, pace workloads.Pace) {
	total := g.load.Total
	for n := 0; total > 0 && pace(n) < g.Plan.Warmup; n++ { // the warm-up comes on top
		total++
	}
	lanes := map[history.NodeID]*lane{}
	for _, w := range g.workers {
		if lanes[w.Node] == nil {
			lanes[w.Node] = &lane{group: g, working: working, pace: pace, quota: noQuota, until: g.End}
			g.lanes = append(g.lanes, lanes[w.Node])
		}
		l := lanes[w.Node]
		l.first = append(l.first, w)
		l.size++
		if total > 0 {
			l.quota = max(l.quota, 0) + plans.Share(total, w.place, g.load.Clients)
			l.until = min(g.Start+pace(total), g.End)
		}
	}
	for _, l := range g.lanes { // no worker may find itself alone before the others have started
		l.mu.Lock()
		defer l.mu.Unlock()
	}
	for _, w := range g.workers {
		lanes[w.Node].start(ctx, w)
	}
}

// place returns the number that the lane's n-th operation, or its n-th worker, has among all those of the load.
func (l *lane) place(n int) int {
	return n/len(l.first)*l.group.load.Clients + l.first[n%len(l.first)].place
}

// start has a worker send operations until none is left for it. The caller holds mu.
func (l *lane) start(ctx context.Context, w *worker) {
	next, more := l.take()
	if next.waited && l.group.governor != nil { // otherwise, its rest would look like a delay of the load generator
		w.Renew()
	}
	l.working.Go(func() {
		defer w.prepare(ctx)()
		for more && l.carryOut(ctx, w, &next) {
			next, more = l.next(w, next)
		}
		if !next.rests {
			w.leave(ctx)
		}
		if !more && w == l.first[0] { // the load lasts until the next operation would be due, or its rate would seem higher than it is
			_ = w.run.Until(ctx, l.until)
		}
	})
}

// next returns a worker's next operation. An added worker rests while there are enough others, because some requests depend on what
// their worker has seen recently.
func (l *lane) next(w *worker, last turn) (turn, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w.unobserved {
		w.unobserved = false
		l.observe(last, &w.Last)
	}
	needless := w.place >= l.group.load.Clients && l.free >= len(l.first)
	if needless || l.active() > l.allowed() && w != l.first[0] {
		l.resting = append(l.resting, w)
		return turn{rests: true}, false
	}
	return l.take()
}

// take returns the next operation, or false if there is none. The caller holds mu.
func (l *lane) take() (turn, bool) {
	run := l.group.Run
	if l.taken == l.quota {
		return turn{}, false
	}
	due := run.Start + l.pace(l.place(l.taken))
	if due >= run.End && !l.overtime {
		if run.Overtime == nil || l.quota != noQuota {
			return turn{}, false
		}
		l.overtime = true
		if !run.Choices.KeepsRate {
			l.pace, l.taken = overtimePace(run, l.group.load), 0
			return l.take()
		}
	}
	l.taken++
	l.free++
	exhausted := l.waits.exhausted && due < run.Rec.Now()
	if l.waits.exhausted && !exhausted && l.parked() == 0 {
		l.waits.exhausted = false
		if g := l.group.governor; g != nil && l.waits.episode >= minBatch {
			g.caughtUp()
		}
	}
	nearLimit := l.size > len(l.first) && l.place(l.size+earlyOperations) >= l.group.load.MostClients
	return turn{
		due:     due,
		early:   l.taken <= earlyOperations && !l.overtime,
		crowded: exhausted || nearLimit && l.free == 1 && len(l.resting) == 0,
		waited:  exhausted,
		overdue: exhausted && due < l.waits.exhaustedAt-heldUp,
		clients: l.active(),
	}, true
}

// carryOut sends an operation when it is due, and reports whether the worker should go on. What is still waiting when the load ends is
// counted, not sent. Operations that meet a shut gate are not part of the load, apart from a backlog, which waits until it opens.
// Operations above the rate limit aren't part of the load either.
func (l *lane) carryOut(ctx context.Context, w *worker, t *turn) bool {
	run := w.run
	l.group.waitUntil(ctx, min(t.due, run.LoadEnd()))
	if t.due >= run.LoadEnd() || ctx.Err() != nil && t.due >= run.Interruption() {
		return false
	}
	since, shut := run.Gates.Since(w.Node)
	if shut && (t.due >= since || !t.waited) {
		l.skip(t.due >= run.LoadStart)
		return true
	}
	for shut && run.Rec.Now() < run.LoadEnd() && run.Until(ctx, run.Rec.Now()+gateLook) == nil {
		_, shut = run.Gates.Since(w.Node)
	}
	if ctx.Err() != nil || shut || run.Rec.Now() >= lastChance(run, *t) {
		l.skip(false)
		l.leave(*t, &l.unsent)
		return true
	}
	if !l.group.admitPaced() {
		l.skip(t.due >= run.LoadStart)
		return true
	}
	l.occupy(ctx)
	req, ok := w.request(ctx)
	if !ok {
		l.retire(w)
		return false
	}
	if l.group.governor != nil && l.group.ConnectionPerRequest {
		l.admit(ctx, w, &req, t)
		defer l.release(&req)
		if t.waited && (ctx.Err() != nil || run.Rec.Now() >= run.LoadEnd()) {
			own, _ := l.shareOf(&req)
			l.leave(*t, &own.unsent)
			return true
		}
	}
	w.load(max(t.due, w.pausedUntil), req)
	w.unobserved = true
	return true
}

// lastChance returns until when an operation is still sent. An overloaded store must not spend the whole load on the warm-up.
func lastChance(run *live.Run, t turn) time.Duration {
	const lateTimer = 100 * time.Millisecond // must not make the last operation look unanswered
	switch {
	case t.due < run.LoadStart:
		return run.LoadStart + run.Plan.Duration/2
	case t.waited:
		return run.LoadEnd()
	}
	return run.LoadEnd() + lateTimer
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
func (l *lane) leave(t turn, unsent *[]int64) {
	run := l.group.Run
	if t.due < run.LoadStart {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	second := int((t.due - run.LoadStart) / time.Second)
	for len(*unsent) <= second {
		*unsent = append(*unsent, 0)
	}
	(*unsent)[second]++
	l.waits.count(t)
}

// occupy notes that a worker is about to send, and sees to it that another one is free.
func (l *lane) occupy(ctx context.Context) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.free--
	l.keepSpare(ctx)
}

// keepSpare wakes or adds a worker if too few are free. The caller holds mu.
func (l *lane) keepSpare(ctx context.Context) {
	spare := 1
	if l.group.Choices.Serial { // a process takes a while to start
		spare = (len(l.first) + 1) / 2
	}
	if l.free >= spare || !l.hasMore() {
		return
	}
	switch last := len(l.resting) - 1; {
	case l.active() >= l.allowed():
		l.noteCap()
	case last >= 0:
		w := l.resting[last]
		l.resting = l.resting[:last]
		l.start(ctx, w)
	case l.place(l.size) < l.group.load.MostClients && !l.starting && !l.stuck:
		l.grow(ctx)
	}
	if l.free == 0 {
		l.waits.exhaust(l.group.Rec.Now())
	}
}

// hasMore reports whether another worker would get an operation. The caller holds mu.
func (l *lane) hasMore() bool {
	run := l.group.Run
	return l.taken != l.quota && run.Start+l.pace(l.place(l.taken)) < run.LoadEnd()
}

// grow adds a worker if the budget allows. It shares a connection, unless it needs a process of its own. The caller holds mu.
func (l *lane) grow(ctx context.Context) {
	run, place, peer := l.group.Run, l.place(l.size), l.first[l.size%len(l.first)]
	if exceeded := run.Lease.Extend(run.AddedClient); exceeded != nil {
		l.limitedBy = exceeded.Setting
		return
	}
	if !run.Choices.Serial {
		l.size++
		l.start(ctx, l.group.newWorker(place, peer.Node, peer.Client))
		return
	}
	l.starting = true
	l.working.Go(func() {
		opened, err := l.group.connect(ctx, l.group.workerDialler(), []history.NodeID{peer.Node})
		l.mu.Lock()
		defer l.mu.Unlock()
		l.starting = false
		if err != nil {
			l.stuck = true
			run.Log.Warn("no more clients can be added", "node", peer.Node, "error", err)
			return
		}
		l.size++
		l.start(ctx, l.group.newWorker(place, peer.Node, opened[0]))
	})
}

// retire notes that a worker has no more requests. If that is so for an added one, further ones wouldn't have any either.
func (l *lane) retire(w *worker) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stuck = l.stuck || w.place >= l.group.load.Clients
}

// paceOf returns the pace of an open loop, of which warmup is not measured.
func paceOf(l plans.Load, warmup time.Duration, rng *rand.Rand) workloads.Pace {
	unit := l.Rate
	if len(l.Stages) > 0 {
		unit = 1
	}
	pace := workloads.Constant(unit)
	if l.Poisson {
		pace = workloads.Poisson(unit, rng)
	}
	if len(l.Stages) == 0 {
		return pace
	}
	return workloads.Ramp{Rate: l.Rate, Steady: warmup, Stages: l.Stages}.Pace(pace)
}

// progressRate limits the requests per second in the overtime of a storm with progress checks, which push much of that storm into overtime.
const progressRate = 8

// overtimePace returns the pace of an open loop after its planned end. With slow elections, everything takes longer, and the rate is lower.
func overtimePace(run *live.Run, load plans.Load) workloads.Pace {
	loads := time.Duration(max(1, len(run.Plan.Loads)))
	gap := run.Slowed(time.Second) * loads / plans.VerdictRate
	if slices.ContainsFunc(run.Plan.Schedule, func(step nemesis.Step) bool { return faultnames.IsProgress(step.Fault) }) {
		gap = max(gap, loads*time.Second/progressRate)
	}
	if rate := run.Choices.OvertimeRate; rate > 0 {
		gap = max(gap, time.Duration(float64(loads*time.Second)/rate))
	}
	if load.OwnRate {
		gap = max(gap, time.Duration(float64(time.Second)/load.Rate))
	}
	return func(n int) time.Duration { return run.End - run.Start + time.Duration(n)*gap }
}
