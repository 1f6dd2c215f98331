package monitor

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// firstJudged is the length of load after which claims are judged for the first time during a run. Judging a longer load
// takes longer, so each further time comes after a quarter more.
const firstJudged = 10 * time.Second

// claimWatch is the observer that judges claims during a run. It knows only what operations took, so it leaves out
// claims about anything else.
type claimWatch struct {
	claims  []claims.Claim
	timeout time.Duration  // after which every operation has an answer or is given up
	meter   *latency.Meter // nil until the start of the load is known
	faults  []history.Fault
	next    time.Duration
}

func newClaimWatch(stated []claims.Claim, timeout time.Duration) *claimWatch {
	w := &claimWatch{timeout: timeout, next: firstJudged}
	for _, c := range stated {
		// The phase that a ratio is relative to may still be to come, and a member's share of the load is only measured at the end.
		if c.Metric.PerOp && c.Unit != claims.Ratio && c.Member == "" && c.Workload == "" {
			w.claims = append(w.claims, c)
		}
	}
	return w
}

// observe stops the load when a claim is missed.
func (w *claimWatch) observe(b batch) error {
	if len(w.claims) == 0 || b.meta.LoadStart == 0 || b.meta.LoadEnd > 0 {
		return nil
	}
	if w.meter == nil {
		w.meter = latency.NewRunningMeter(b.meta, claims.Windows(w.claims)...)
	}
	w.add(b)
	_, known := w.meter.Phases()
	j := w.missed(min(b.now, known) - b.meta.LoadStart - w.timeout)
	if j == nil {
		return nil
	}
	w.claims = nil
	return &abort{because: fmt.Sprintf("a missed claim: %s, measured: %s", j.Expr, j.ShowValue()), complete: true}
}

// add measures the operations that returned.
func (w *claimWatch) add(b batch) {
	piece := &history.Piece{Until: b.now - w.timeout}
	for _, r := range b.records {
		switch {
		case r.Fault != nil:
			w.faults = append(slices.DeleteFunc(w.faults, func(f history.Fault) bool { return f.ID == r.Fault.ID }), *r.Fault)
			w.meter.SetFaults(w.faults)
		case r.Return != nil:
			piece.Ops = append(piece.Ops, r.Return)
		}
	}
	w.meter.Add(piece)
}

// missed returns a claim that the load has missed until a time, or nil. A claim about a part of the load is judged when that part is
// over.
func (w *claimWatch) missed(until time.Duration) *claims.Judged {
	var facts claims.Facts
	facts.Part = func(from, to time.Duration) *latency.Recording {
		return w.meter.Recording(latency.Window{From: from, To: to})
	}
	if until >= w.next {
		w.next += w.next / 4
		facts.Recording = w.meter.SoFar(int(until / time.Second))
	}
	for _, c := range w.claims {
		if c.To > until || c.To == 0 && facts.Recording == nil {
			continue
		}
		facts.Running = c.To == 0 || c.Unit == claims.Rate // only the final judgment knows the planned rate
		if j := claims.Judge(c, facts); j.Verdict == claims.Missed {
			return &j
		}
	}
	w.claims = slices.DeleteFunc(w.claims, func(c claims.Claim) bool { return c.To > 0 && c.To <= until })
	return nil
}
