package live

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/throttle"
	"github.com/whitewater-kv/whitewater/history"
)

// newLimiter returns the run's rate limit. It is nil if there is no limit, and no need to measure the store's capacity.
func (r *Run) newLimiter() *throttle.Limiter {
	c := &r.Choices
	if c.MaxRate == 0 && !c.Adaptive && !c.UnknownSpeed {
		return nil
	}
	return throttle.New(throttle.Config{
		MaxRate: c.MaxRate, Adaptive: c.Adaptive, Tempo: history.Tempo(r.Cluster.ElectionTimeout),
		Now: r.Rec.Now, Rand: r.Plan.Seed.Stream("rate limit"),
	})
}

// Pace blocks until a request outside of the load may be sent, or until ctx ends.
func (r *Run) Pace(ctx context.Context) {
	if r.Budget != nil {
		r.Budget.Wait(ctx)
		return
	}
	r.Limiter.Wait(ctx)
}

// DescribeLimits records how the run's requests were limited.
func (r *Run) DescribeLimits(m *history.Meta) {
	r.Limiter.Describe(m)
	m.ConnectionLimit, m.UnmeasuredRetries = r.Connections.LearnedLimit(), r.UnmeasuredRetries.Load()
}

// Ask sends a request without recording it. The timeout begins when the rate limit admits the request.
func (r *Run) Ask(ctx context.Context, client cluster.Client, req history.Request, timeout time.Duration) history.Result {
	r.Pace(ctx)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var result history.Result
	r.send(ctx, client, &req, &result)
	return result
}

// send fills in a result, which is too large to be passed up by value on the path of every operation.
func (r *Run) send(ctx context.Context, client cluster.Client, req *history.Request, result *history.Result) {
	ticket := r.Limiter.Begin(req)
	*result = client.Do(ctx, *req)
	r.Limiter.End(ticket, result)
	r.Budget.Returned(req, result)
}

// NoteStartup records that the store has begun to serve. A simulation doesn't even read the clock, because that would change its runs.
func (r *Run) NoteStartup() {
	if r.Choices.UnknownSpeed {
		r.Startup = r.Rec.Now()
		r.Rec.UpdateMeta(func(m *history.Meta) { m.Startup = r.Startup })
	}
}

// Tempo returns the unit of the waits for the store. It is history.Tempo, unless the store has needed more time to start or to recover
// than its election timeout suggests.
func (r *Run) Tempo() time.Duration {
	const temposPerRecovery = 4
	return max(history.Tempo(r.Cluster.ElectionTimeout), max(r.Startup, r.Limiter.SlowestRecovery())/temposPerRecovery)
}

// PollPeriod stretches the time between two status requests, so that they add about a quarter to the rate limit. They never wait for the
// limit, because the checks would take a gap between them for a busy machine.
func (r *Run) PollPeriod(usual time.Duration) time.Duration {
	const share = .25
	rate := r.Limiter.Rate()
	if rate == 0 {
		return usual
	}
	period := time.Duration(float64(len(r.Cluster.Nodes)) / (share * rate) * float64(time.Second))
	return max(usual, min(period, mostSlowdown*StatusEvery))
}

// StartsPrograms reports whether opening a client takes time, because it starts a process. That time must not look like an outage.
func (r *Run) StartsPrograms() bool {
	return r.Client != nil && r.Client.BuiltIn == nil && !r.Choices.Simulated
}
