package demand

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// routeKey has all that decides which series a request belongs to.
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
	usual *usual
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
	kind := kindKey{op.Workload, op.Request.Kind}
	if r.usual[kind] == nil {
		r.usual[kind] = &usual{}
	}
	to := &route{lane: r.lanes[op.Node], write: key.write, usual: r.usual[kind]}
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
