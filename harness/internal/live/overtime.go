package live

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
)

// Overtime lets a load go on after its planned end, until all faults are over and the store has served again.
type Overtime struct {
	end  atomic.Int64  // of the load; until that is known, the latest possible one
	over chan struct{} // closed when it is known

	mu     sync.Mutex
	tally  checker.Tally
	served int           // operations that have succeeded
	wrote  time.Duration // when the last put or transaction was sent
}

// mostSlowdown limits by how much slow elections lower the rate of the load in overtime, and the rate of requests for statuses.
const mostSlowdown = 4

func newOvertime(latest time.Duration) *Overtime {
	o := &Overtime{over: make(chan struct{})}
	o.end.Store(int64(latest))
	return o
}

// Count takes an operation of the load. A nil overtime needs none.
func (o *Overtime) Count(op *history.Op) {
	if o == nil || op.Stage != history.Load {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if kind := op.Request.Kind; kind == history.Put || kind == history.Txn {
		o.wrote = op.Call
	}
	o.tally.Add(op)
	if op.Result.Outcome == history.OK && !op.Request.Local() && !op.Result.Aborted {
		o.served++
	}
}

// QuietSince reports whether the load has sent no put and no transaction since some time. A nil overtime doesn't know that.
func (o *Overtime) QuietSince(at time.Duration) bool {
	if o == nil {
		return false
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.wrote < at
}

// Progress returns how many operations have succeeded, and whether that is enough for a verdict.
func (o *Overtime) Progress() (served int, enough bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.served, o.tally.Enough()
}

// EndAt sets the end of the load for good.
func (o *Overtime) EndAt(at time.Duration) {
	o.end.Store(int64(at))
	close(o.over)
}

// LoadEnd returns when the load ends. In overtime, that can become earlier.
func (r *Run) LoadEnd() time.Duration {
	if r.Overtime == nil {
		return r.End
	}
	return time.Duration(r.Overtime.end.Load())
}

// DuringLoad waits for a moment like Until, but no longer than the load lasts.
func (r *Run) DuringLoad(ctx context.Context, at time.Duration) error {
	if r.Overtime == nil || at <= r.End {
		return r.Until(ctx, at)
	}
	select {
	case <-time.After(at - r.Rec.Now()):
	case <-r.Overtime.over:
	case <-ctx.Done():
	}
	return ctx.Err()
}

// Slowed stretches the time between two requests in a hunt's run, if the store's elections are slow. Such a run looks for violations, and
// doesn't have to measure exactly.
func (r *Run) Slowed(gap time.Duration) time.Duration {
	if r.Plan.Overtime == 0 || r.Choices.KeepsRate {
		return gap
	}
	return time.Duration(float64(gap) * min(history.Tempo(r.Cluster.ElectionTimeout).Seconds(), mostSlowdown))
}

// afterStorm is how long the load goes on at most until a majority serves again, in multiples of history.Tempo. It allows for the
// longest steps of a storm, and then for a time without service that the check "availability" doesn't excuse. If the election timeout isn't
// known, that takes a minute.
const afterStorm, afterStormIfUnknown = 55, 75

// stormDelay returns how far a storm may fall behind its plan. It waits for service (servicePatience in package nemesis), and each
// checkpoint or progress check waits for membership changes, convergence, and elections.
func (r *Run) stormDelay() time.Duration {
	const forService, forCheckpoint = 60, 150 // multiples of history.Tempo
	const recoveriesInCheckpoint = 4          // two waits for agreement, one for equal replicas, and one for a write
	delay := forService * r.Tempo()
	for _, step := range r.Plan.Schedule {
		if faultnames.EndsEpisode(step.Fault) {
			delay += forCheckpoint*r.Tempo() + recoveriesInCheckpoint*r.Cluster.RecoveryTimeout
		}
	}
	return delay
}

// StormOvertime returns how much longer than planned the load of a storm may last.
func (r *Run) StormOvertime() time.Duration {
	if r.Cluster.ElectionTimeout == 0 {
		return max(afterStormIfUnknown*time.Second, afterStorm*r.Tempo())
	}
	return afterStorm * r.Tempo()
}

// RecoveryTime returns how long the members have to recover.
func (r *Run) RecoveryTime() time.Duration {
	return (&history.Meta{ElectionTimeout: r.Cluster.ElectionTimeout, RecoveryTimeout: r.Cluster.RecoveryTimeout, Startup: r.Startup}).RecoveryTime()
}
