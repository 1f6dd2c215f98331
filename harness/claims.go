package harness

import (
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// firstJudged is the length of load after which claims are judged for the first time during a run. Measuring a longer load
// takes longer, so each further time comes after a quarter more.
const firstJudged = 10 * time.Second

// claimWatch is the observer that judges claims during a run. It knows only what operations took, so it leaves out
// claims about anything else.
type claimWatch struct {
	claims  []claims.Claim
	timeout time.Duration // after which every operation has an answer or is given up
	load    history.History
	next    time.Duration
}

func newClaimWatch(stated []claims.Claim, timeout time.Duration) *claimWatch {
	w := &claimWatch{timeout: timeout, next: firstJudged}
	for _, c := range stated {
		if c.Metric.PerOp {
			w.claims = append(w.claims, c)
		}
	}
	return w
}

// observe stops the load when a claim is missed.
func (w *claimWatch) observe(b batch) error {
	if len(w.claims) == 0 || b.meta.LoadEnd > 0 {
		return nil
	}
	w.load.Meta = b.meta
	w.add(b.records)
	j := w.missed(b.now)
	if j == nil {
		return nil
	}
	w.claims = nil
	return &abort{because: fmt.Sprintf("a missed claim: %s, measured: %s", j.Expr, j.ShowValue()), complete: true}
}

// add keeps the times of the operations that returned.
func (w *claimWatch) add(records []history.Record) {
	for _, r := range records {
		switch {
		case r.Fault != nil && r.Fault.End > 0:
			w.load.Faults = append(w.load.Faults, *r.Fault)
		case r.Return != nil && (r.Return.Stage == history.Load || r.Return.Stage == history.Warmup):
			op := r.Return
			w.load.Ops = append(w.load.Ops, history.Op{
				Process: op.Process, Node: op.Node, Stage: op.Stage, Due: op.Due, Call: op.Call, Return: op.Return,
				Request: history.Request{Kind: op.Request.Kind}, Result: history.Result{Outcome: op.Result.Outcome},
			})
		}
	}
}

// missed returns a claim that the load until now has missed, or nil. A claim about a part of the load is judged when that part is
// over.
func (w *claimWatch) missed(now time.Duration) *claims.Judged {
	if w.load.Meta.LoadStart == 0 {
		return nil
	}
	until := now - w.load.Meta.LoadStart - w.timeout
	whole := until >= w.next
	if whole {
		w.next += w.next / 4
	}
	part := func(from, to time.Duration) *latency.Recording {
		h := w.load
		h.Meta.LoadEnd = now
		return latency.MeasurePart(&h, from, to)
	}
	var facts claims.Facts
	var missed *claims.Judged
	var later []claims.Claim
	for _, c := range w.claims {
		due := c.To > 0 && c.To <= until || c.To == 0 && whole
		if !due || c.To == 0 {
			later = append(later, c)
		}
		if !due || missed != nil {
			continue
		}
		if facts.Recording == nil {
			w.load.Sort()
			facts = claims.Facts{Recording: part(0, until), Part: part}
		}
		if j := claims.Judge(c, facts, nil); j.Verdict == claims.Missed {
			missed = &j
		}
	}
	w.claims = later
	return missed
}
