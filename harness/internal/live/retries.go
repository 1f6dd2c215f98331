package live

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
)

const (
	// A write is retried for retryTempos, which outlasts a few elections and a restart, and for at least retryTimeouts of its attempts.
	retryTempos, retryTimeouts = 10, 3
	// The pause before a retry doubles from firstRetryPause to longestRetryPause. It is short, because it counts in the write's latency.
	firstRetryPause, longestRetryPause = 10 * time.Millisecond, 160 * time.Millisecond
)

// Retries reports whether a request of the load must be sent with DoExactlyOnce.
func (r *Run) Retries(req *history.Request) bool { return r.RetriesWrites && !req.ReadOnly() }

// LongestOperation returns how long an operation of the load may take, with all of its attempts.
func (r *Run) LongestOperation() time.Duration {
	if !r.RetriesWrites {
		return r.Plan.Timeout
	}
	return r.retryLimit() + r.Plan.Timeout
}

func (r *Run) retryLimit() time.Duration {
	return max(retryTempos*history.Tempo(r.Cluster.ElectionTimeout), retryTimeouts*r.Plan.Timeout)
}

// DoExactlyOnce carries out a write, and retries it at one member after the other while its outcome is unknown. All attempts have the same client
// and sequence number, and each has the load's timeout. They are one operation, which lasts from the first call to the last response.
func (s *Sender) DoExactlyOnce(ctx context.Context, stage history.Stage, due time.Duration, req *history.Request) {
	s.Invoke(stage, due, req)
	w := retriedWrite{Sender: s, request: req, until: s.run.Rec.Now() + s.run.retryLimit()}
	result := w.attempt(ctx)
	if result.Outcome == history.Unknown && !result.Ambiguous() { // that may be a success, which another response must not replace
		result = w.retry(ctx, result)
	}
	s.Complete(req, &result)
}

// retriedWrite is a write that may be sent several times.
type retriedWrite struct {
	*Sender
	request  *history.Request
	attempts leaders.Attempts
	until    time.Duration // no attempt begins later
	waited   time.Duration // for the last attempt
	earlier  []history.Attempt
}

func (w *retriedWrite) attempt(ctx context.Context) (result history.Result) {
	ctx, cancel := context.WithTimeout(w.attempts.Context(ctx), w.run.Plan.Timeout)
	defer cancel()
	sent := w.run.Rec.Now()
	w.run.send(ctx, w.Client, w.request, &result)
	w.waited = w.run.Rec.Now() - sent
	return result
}

// retry returns the result of a write whose first attempt had an unknown outcome. Only a success can change that: a rejection says nothing about
// the earlier attempts, and a compare-and-swap by version may abort because it has read its own write.
func (w *retriedWrite) retry(ctx context.Context, last history.Result) history.Result {
	unknown := last
	for pause := firstRetryPause; w.awaitTurn(ctx, pause, cmp.Or(last.By, w.Node)); pause = min(2*pause, longestRetryPause) {
		w.record(&last)
		w.run.Limiter.Charge()
		last = w.attempt(ctx)
		if last.Aborted || last.Ambiguous() && last.Said.Ambiguous.Outcome == "aborted" {
			break
		}
		if last.Outcome == history.OK || last.Ambiguous() {
			w.run.answeredRetries.Add(1)
			return leaders.WithAttempts(last, w.earlier)
		}
		if last.Outcome == history.Unknown {
			unknown = last
		}
	}
	if len(w.earlier) == 0 {
		return last
	}
	return leaders.WithAttempts(history.Result{Error: unknown.Error, By: unknown.By}, w.earlier)
}

// awaitTurn pauses, and chooses the member for the next attempt. That is the first one after the last attempt's whose load isn't held back. It
// returns false if it is too late for another attempt.
func (w *retriedWrite) awaitTurn(ctx context.Context, pause time.Duration, last history.NodeID) bool {
	run, nodes := w.run, w.run.Cluster.Nodes
	next := slices.Index(nodes, last) + 1
	for {
		at := run.Rec.Now() + pause
		if at >= min(w.until, run.LoadEnd()) || run.Until(ctx, at) != nil {
			return false
		}
		for _, node := range slices.Concat(nodes[next:], nodes[:next]) {
			if _, shut := run.Gates.Since(node); !shut {
				w.attempts.Member = node
				return run.Budget.Admit(w.request)
			}
		}
	}
}

// record adds the last attempt to the earlier ones, with the rejections that its client got while it looked for the leader.
func (w *retriedWrite) record(result *history.Result) {
	last := history.Attempt{Node: cmp.Or(result.By, w.Node), Error: result.Error}
	if result.Outcome == history.Unknown {
		last.Unknown, last.Waited = true, w.waited
	}
	if said := result.Said; said != nil {
		w.earlier, last.Rule = append(w.earlier, said.Earlier...), said.Rule
	}
	w.earlier = append(w.earlier, last)
}

// CoverRetries records whether the load has tested the promise to apply each write once, if the store has made it.
func (r *Run) CoverRetries() {
	if !r.ExactlyOnce {
		return
	}
	gap := "exactly-once wasn't tested: no write with an unknown outcome was retried successfully; the fault clients causes such writes"
	if !r.RetriesWrites {
		gap = "exactly-once wasn't tested: the client program must support exactly-once (ExactlyOnce in Go)"
	}
	r.Rec.AddCoverage(history.Coverage{Name: history.ExactlyOnce, Needed: 1, Got: int(r.answeredRetries.Load()), Optional: true, Gap: gap})
}
