// Package demand records when a store was asked, and whether it served.
//
// A success shows that the store was up at one moment, and a request that waits or is refused shows that it was not. Any other time shows
// nothing, whether no request was due or Whitewater withheld it. So every gap between two successes has two bounds: the store was out for
// no longer than the gap, and for no less than the part of it in which requests went unserved. The record also says which share of the
// load was never sent, for the figures that count requests.
package demand

import (
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Record follows a load. Give it every operation with Add, in the order of the calls, and then call Finish. Its memory grows with the
// seconds of the load, and not with the number of operations.
type Record struct {
	meta       *history.Meta
	faults     []history.Fault
	load       Span
	lanes      map[history.NodeID]*lane // that have got a request
	series     map[seriesKey]*series
	routes     map[routeKey]*route
	usual      map[kindKey]*usual
	successes  successes // that lie after the latest call
	redirected bool      // some clients were served by another member than their own
}

// seriesKey chooses some of a load's requests. The zero value chooses all.
type seriesKey struct {
	member history.NodeID // that answered
	group  string         // latency.Reads or latency.Writes; "" = both
	// With closed, it only chooses the closed loop of one workload, and member is the one that the clients are bound to.
	closed   bool
	workload history.WorkloadNumber
}

// New returns an empty record for the load of a history's outline.
func New(h *history.History) *Record {
	return &Record{
		meta: &h.Meta, faults: h.Faults, load: Span{h.Start(), max(h.Start(), h.End())},
		lanes: map[history.NodeID]*lane{}, series: map[seriesKey]*series{}, routes: map[routeKey]*route{}, usual: map[kindKey]*usual{},
	}
}

// Add takes the next request. Each step of an operation counts by itself.
func (r *Record) Add(op *history.Op) {
	if r.meta.Untimed || op.Stage != history.Load && op.Stage != history.Warmup || op.Result.Error == history.Withdrawn {
		return
	}
	r.reach(op.Call)
	to := r.routeOf(op)
	req := to.usual.classify(op)
	req.readOnly = !to.write
	if op.Stage == history.Warmup && (r.meta.LoadStart == 0 || op.Return <= r.load.From) {
		return
	}
	to.lane.see(op)
	for _, node := range latency.Refusers(op) {
		member := r.seriesOf(seriesKey{member: node})
		member.call(member.clientsOf(nil), request{Span: Span{op.Call, op.Call}, readOnly: req.readOnly, failed: true})
	}
	waitsByDesign := op.Request.Kind == history.Lock || op.Request.Kind == history.Campaign
	if !waitsByDesign || op.Result.Outcome == history.Fail {
		for _, stop := range to.stops {
			stop.series.call(stop.clients, req)
		}
		if !to.write {
			to.lane.reads.call(req)
		}
	}
	if !req.failed && op.Return <= r.load.To {
		r.successes.add(success{op.Return, to})
	}
}

// reach ends the gaps up to a moment. No later call can return before it.
func (r *Record) reach(until time.Duration) {
	for len(r.successes) > 0 && r.successes[0].at <= until {
		next := r.successes.takeFirst()
		for _, stop := range next.route.stops {
			stop.series.succeed(stop.clients, next.at)
		}
		if !next.route.write {
			next.route.lane.reads.servedAt(next.at)
		}
	}
}

// Finish ends the last gaps with the load.
func (r *Record) Finish() {
	r.reach(r.load.To)
	for _, s := range r.series {
		s.finish(r.load.To)
	}
	for _, l := range r.lanes {
		l.finish(r.load)
	}
}

// Load is the time that the record covers.
func (r *Record) Load() Span { return r.load }

// Gaps returns the times without a successful operation on a member, or with "" on any. It only returns their parts within some spans, and
// nothing if no request was sent.
func (r *Record) Gaps(member history.NodeID, within ...Span) []Gap {
	return r.series[seriesKey{member: member}].within(within)
}

// WriteGaps is like Gaps for the times without an acknowledged write.
func (r *Record) WriteGaps(within ...Span) []Gap {
	return r.series[seriesKey{group: latency.Writes}].within(within)
}

// Downtime returns for how much of a span a fault had taken a member down.
func (r *Record) Downtime(member history.NodeID, within Span) time.Duration {
	if l := r.lanes[member]; l != nil {
		return total(intersection(l.down, []Span{within}))
	}
	return 0
}

// SpansOf returns the parts of a recording that belong to a phase.
func SpansOf(r *latency.Recording, phase string) (spans []Span) {
	whole := Span{r.Start, r.Start + r.Length}
	if phase == "" || phase == latency.All {
		return []Span{whole}
	}
	for _, p := range r.Phases {
		if part := (Span{p.From, p.To}).within(whole); p.Name == phase && part.Length() > 0 {
			spans = append(spans, part)
		}
	}
	return spans
}

func (r *Record) seriesOf(key seriesKey) *series {
	if r.series[key] == nil {
		r.series[key] = &series{last: r.load.From, troubled: Span{To: r.load.From}, failedUntil: r.load.From}
	}
	return r.series[key]
}
