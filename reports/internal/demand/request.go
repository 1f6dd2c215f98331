package demand

import (
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// request is what the record needs of one.
type request struct {
	Span
	readOnly bool
	failed   bool // it was refused, or got no response
	slow     bool // it succeeded, but took much longer than usual
	waited   bool // it was slow, and took so long that the store may have been out
}

const (
	// unusual is by what factor a slow request exceeds the mean latency of its kind.
	unusual = 4
	// leastSlow and leastWait are how long a request takes at least to be slow, and to have waited.
	leastSlow, leastWait = 10 * time.Millisecond, 100 * time.Millisecond
)

type kindKey struct {
	workload history.WorkloadNumber
	kind     history.Kind
}

// usual has the number and the total latency of one kind's successes that didn't have to wait.
type usual struct {
	count     int64
	latencies time.Duration
}

// classify says how an operation went, and learns from it. The first success has nothing to be compared with, so it may have been slow.
func (u *usual) classify(op *history.Op) request {
	req := request{Span: Span{op.Call, max(op.Call, op.Return)}, failed: op.Result.Outcome != history.OK && !latency.IsLostSwap(op)}
	if req.failed {
		return req
	}
	took := req.Length()
	req.slow = took >= leastSlow && took/unusual > u.latencies/time.Duration(max(1, u.count))
	req.waited = req.slow && took >= leastWait
	if !req.waited || u.count == 0 {
		u.count++
		u.latencies += took
	}
	return req
}
