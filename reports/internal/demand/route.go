package demand

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// routeKey has all that decides which series a request belongs to, and how long it usually takes.
type routeKey struct {
	bound, answerer history.NodeID
	workload        history.WorkloadNumber
	kind            history.Kind
	write           bool
}

// route is where the requests of one routeKey are recorded.
type route struct {
	lane  *lane
	write bool
	stops []stop

	// The number and the total latency of the successes that didn't have to wait.
	prompt    int64
	latencies time.Duration
}

type stop struct {
	series  *series
	clients *clients
}

func (r *Record) routeOf(op *history.Op) *route {
	key := routeKey{op.Node, op.Answerer(), op.Workload, op.Request.Kind, op.IsWrite() && !latency.IsLostSwap(op)}
	if known := r.routes[key]; known != nil {
		return known
	}
	if r.lanes[op.Node] == nil {
		r.lanes[op.Node] = newLane(r.faults, op.Node, r.load)
	}
	to := &route{lane: r.lanes[op.Node], write: key.write}
	add := func(key seriesKey, of *lane) {
		s := r.seriesOf(key)
		to.stops = append(to.stops, stop{s, s.clientsOf(of)})
	}
	add(seriesKey{}, to.lane)
	if key.write {
		add(seriesKey{group: latency.Writes}, to.lane)
	}
	if slices.Contains(r.meta.Nodes, key.answerer) {
		add(seriesKey{member: key.answerer}, nil)
	}
	if r.meta.InClosedLoop(op) {
		add(seriesKey{member: op.Node, closed: true, workload: op.Workload}, nil)
		add(seriesKey{member: op.Node, group: groupOf(op.Request.Kind.Label()), closed: true, workload: op.Workload}, nil)
	}
	r.routes[key], r.redirected = to, r.redirected || key.answerer != key.bound
	return to
}

// groupOf returns the group that includes an operation or a group, or "" for all operations.
func groupOf(op string) string {
	switch {
	case op == "" || op == latency.All:
		return ""
	case op == latency.Reads || latency.Includes(latency.Reads, op):
		return latency.Reads
	}
	return latency.Writes
}

// request is what the record needs of one.
type request struct {
	Span
	failed bool // it was refused, or got no response
	waited bool // it succeeded, but took much longer than usual
}

// A request has waited if it took at least leastWait, and several times as long as is usual for its kind.
const (
	leastWait = 100 * time.Millisecond
	unusual   = 4
)

// classify says how an operation went, and learns from it what is usual.
func (to *route) classify(op *history.Op) request {
	req := request{Span: Span{op.Call, max(op.Call, op.Return)}, failed: op.Result.Outcome != history.OK && !latency.IsLostSwap(op)}
	if req.failed {
		return req
	}
	took := req.Length()
	req.waited = took >= leastWait && to.prompt > 0 && took/unusual > to.latencies/time.Duration(to.prompt)
	if !req.waited {
		to.prompt++
		to.latencies += took
	}
	return req
}
