package summary

import (
	"context"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/internal/records/moments"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/internal/demand"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Tally gathers what a summary needs from a history's operations and events while they pass. Give it every piece with Add, then call
// Finish. Its memory grows with the seconds and faults of the load, and not with the number of operations.
type Tally struct {
	stream *history.Stream
	claims []claims.Claim
	meter  *latency.Meter
	end    time.Duration // of the load

	recorded   int // without the initial values that package exchange puts before the operations
	lastReturn time.Duration
	outcomes   outcomeTally
	errors     errorTally
	retries    retryTally
	points     pointTally
	sent       sentTally
	demand     *demand.Record
	answers    moments.Sorter // of the load, if it has faults
	faults     *faultTally
	service    *serviceTally
	lag        *lagTally // nil = the load has no watches, and no claim asks for it
	requests   known.Requests
	joiner     latency.Joiner
	yield      Yield
	unfamiliar unfamiliarTally
	oldData    oldDataTally
	expiry     *expiryTally // nil = the load leaves no leases to expire

	// These are known after Finish.
	recording *latency.Recording
	withheld  float64 // the share of the load that Whitewater dropped
}

// NewTally returns a tally for a history, and for the claims that it will be judged by.
func NewTally(s *history.Stream, stated []claims.Claim) *Tally {
	h := s.Outline
	t := &Tally{stream: s, claims: stated, meter: latency.NewMeter(s, claims.Windows(stated)...), faults: newFaultTally(h)}
	t.outcomes.rows = map[outcomeKey]*outcomeRow{}
	t.errors = errorTally{}
	t.service = newServiceTally(ofScenario(h))
	t.expiry = newExpiryTally(&h.Meta)
	t.demand, t.oldData = demand.New(h), newOldDataTally(buildsOf(h))
	if !h.Meta.Untimed {
		t.end = t.demand.Load().To
	}
	if loadWatches(h) > 0 || slices.ContainsFunc(stated, aboutWatchLag) {
		t.lag = newLagTally(recentRevisions)
	}
	return t
}

// Read gives the tally its whole history and finishes it, for callers that have no other use for the pieces.
func (t *Tally) Read(ctx context.Context) error {
	err := t.stream.Read(ctx, func(p *history.Piece) error {
		t.Add(p)
		return nil
	})
	if err != nil {
		return err
	}
	return t.Finish(ctx)
}

// Add takes the next piece.
func (t *Tally) Add(p *history.Piece) {
	t.meter.Add(p)
	t.expiry.add(p)
	for _, op := range p.Ops {
		if t.recorded > 0 || op.Stage != history.Warmup || op.Return != 0 {
			t.recorded++
		}
		t.lastReturn = max(t.lastReturn, op.Return)
		t.requests.Add(op)
		t.sent.add(op)
		t.demand.Add(op)
		t.service.add(op)
		t.oldData.add(op)
		if op.Stage == history.Warmup && op.Result.Error != "" && t.stream.Outline.Meta.LoadStart == 0 { // the preload failed, and ended the run
			t.outcomes.add(op)
			t.errors.add(op)
		}
		if op.Stage == history.Warmup {
			t.addAnswer(op)
		}
		if op.Stage != history.Load {
			continue
		}
		t.yield.add(op)
		t.retries.add(op, t.faults.all)
		t.unfamiliar.add(op)
		if op = t.joiner.Join(op); op == nil {
			continue
		}
		t.outcomes.add(op)
		t.errors.add(op)
		t.points.add(op)
		t.faults.add(op)
		t.addAnswer(op)
	}
	t.faults.addAnswers(t.answers.Before(p.Until))
	if t.lag != nil {
		t.lag.add(p)
	}
}

func (t *Tally) addAnswer(op *history.Op) {
	if len(t.faults.faults) > 0 && t.answered(op) {
		t.answers.Add(op.Return)
	}
}

// answered reports whether an operation succeeded during the load. A store that is behind still answers those of the warm-up then.
func (t *Tally) answered(op *history.Op) bool {
	start := t.stream.Outline.Meta.LoadStart
	during := op.Stage == history.Load || op.Stage == history.Warmup && start > 0 && op.Return > start
	return during && op.Result.Outcome == history.OK && op.Return <= t.end
}

// Finish completes the tally. It reads the history again if the rate took long to come back after a fault, or if a watch was far behind.
func (t *Tally) Finish(ctx context.Context) error {
	t.recording = t.meter.Recording(latency.Window{})
	t.demand.Finish()
	t.countWithheld()
	if err := t.faults.finish(ctx, t); err != nil || t.lag == nil {
		return err
	}
	return t.lag.finish(ctx, t.stream)
}
