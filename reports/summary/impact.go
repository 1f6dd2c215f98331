package summary

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/internal/demand"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Impact is what the clients noticed of one fault.
type Impact struct {
	// Sent counts the operations that were due from its start until it was over, and Errors those of them that didn't succeed.
	Sent, Errors int64
	// ErrorRate, P90, and Slowest describe those operations. Each is nil if there were too few.
	ErrorRate, P90, Slowest *units.Quantity
	// WorstMember has served nothing for longest, which was for Unavailable. It is "" if the load didn't go to several members.
	WorstMember history.NodeID
	Unavailable units.Quantity

	p90 time.Duration
}

// impactOf measures the fault at index i.
func (t *faultTally) impactOf(i int, of *Tally) (im Impact) {
	f := Fault{Fault: *t.faults[i]}
	during := demand.Span{From: f.Begin(), To: f.Over()}
	sum := t.outcomes.between(during.From, during.To)
	im.Sent, im.Errors = sum.sent, sum.errors
	im.WorstMember, im.Unavailable = worstMember(of, during, max(during.To, min(t.next(i), of.end)))
	if sum.sent == 0 {
		return im
	}
	// Operations that were never sent may have had any outcome, so they leave only lower bounds.
	missing := claims.WithRandomArrivals(of.demand.Withheld("", []demand.Span{during}, nil), sum.sent)
	unsent := float64(unsentDuring(of.recording, during))
	missing += (1 - missing) * unsent / (unsent + float64(sum.sent))
	im.ErrorRate = &units.Quantity{Unit: units.Share, Value: float64(sum.errors) / float64(sum.sent) * (1 - missing), AtLeast: missing > 0}

	served := float64(sum.latencies.Count()) / float64(sum.sent)
	quantile := func(q float64) (time.Duration, *units.Quantity) {
		rank := claims.LowestRank(q, missing, served)
		if !sum.latencies.Supports(q) || rank == 0 {
			return 0, nil
		}
		took, atLeast := sum.latencies.Quantile(rank)
		return took, &units.Quantity{Unit: units.Time, Value: took.Seconds(), AtLeast: atLeast || missing > 0}
	}
	im.p90, im.P90 = quantile(.9)
	_, im.Slowest = quantile(1)
	return im
}

// unsentDuring counts the operations that fell due in the seconds of a span, and were still waiting for a client when the load ended.
func unsentDuring(r *latency.Recording, span demand.Span) int64 {
	second := func(at time.Duration) int { return min(len(r.Unsent), int(max(0, at-r.Start)/time.Second)) }
	return claims.Sum(r.Unsent[second(span.From):second(span.To+time.Second-1)])
}

// worstMember returns the member that is known to have been out for longest, of the gaps that began during a fault. It only follows a gap up to
// a moment, after which that belongs to the next fault.
func worstMember(t *Tally, fault demand.Span, until time.Duration) (worst history.NodeID, unavailable units.Quantity) {
	var longest demand.Gap
	var proven, known time.Duration
	loaded := 0
	for _, node := range t.stream.Outline.Meta.Nodes {
		gaps := t.demand.Gaps(node, demand.Span{From: fault.From, To: until})
		if len(gaps) == 0 {
			continue
		}
		loaded++
		unserved, own := demand.Longest(slices.DeleteFunc(gaps, func(g demand.Gap) bool { return g.From >= fault.To }))
		out := max(unserved.Length(), t.demand.Downtime(node, own.Span))
		if out < leastSilence { // the length of the gap decides
			out = 0
		}
		if out > known || out == known && own.Length() > longest.Length() {
			worst, longest, proven, known = node, own, unserved.Length(), out
		}
	}
	loose := claims.IsLoose(proven, longest.Length())
	switch {
	case loaded < 2:
		return "", unavailable
	case longest.Unfinished, longest.To == until && longest.Troubled && !loose:
		return worst, units.Quantity{Unit: units.Time, Value: proven.Seconds(), AtLeast: true}
	}
	return worst, units.Quantity{Unit: units.Time, Value: longest.Length().Seconds(), AtMost: loose}
}

// fillImpact adds a fault's impact to its line in verdict.json.
func (line *FaultLine) fillImpact(im Impact) {
	field := func(name string, q *units.Quantity) *float64 {
		if q == nil {
			return nil
		}
		if q.AtLeast {
			line.LowerBounds = append(line.LowerBounds, name)
		}
		if q.AtMost {
			line.UpperBounds = append(line.UpperBounds, name)
		}
		return &q.Value
	}
	line.ErrorRate, line.P90, line.Slowest = field("error_rate", im.ErrorRate), field("p90_s", im.P90), field("max_s", im.Slowest)
	if line.WorstMember = im.WorstMember; im.WorstMember != "" {
		line.Unavailable = field("worst_member_unavailable_s", &im.Unavailable)
	}
}

// segmentTally measures operations by when they were due, in the segments that the beginnings and ends of faults form.
type segmentTally struct {
	ends     []time.Duration // of the segments, in order
	segments []*segment      // nil = no fault is active in it
}

type segment struct {
	sent, errors int64
	latencies    latency.Sketch
}

func newSegmentTally(faults []*history.Fault) segmentTally {
	t := segmentTally{ends: []time.Duration{history.Forever}}
	for _, f := range faults {
		t.ends = append(t.ends, f.Start, Fault{Fault: *f}.Over())
	}
	slices.Sort(t.ends)
	t.segments = make([]*segment, len(t.ends))
	for _, f := range faults {
		during := t.within(f.Start, Fault{Fault: *f}.Over())
		for i := range during {
			if during[i] == nil {
				during[i] = &segment{}
			}
		}
	}
	return t
}

func (t *segmentTally) add(op *history.Op) {
	at, _ := slices.BinarySearch(t.ends, op.Due+1) // a segment includes its beginning, but not its end
	s := t.segments[at]
	if s == nil {
		return
	}
	s.sent++
	if op.Result.Outcome != history.OK {
		s.errors++
	}
	s.latencies.Record(op.Return-op.Due, op.Result.Outcome)
}

// within returns the segments from the end of one to that of another.
func (t *segmentTally) within(from, to time.Duration) []*segment {
	first, _ := slices.BinarySearch(t.ends, from)
	last, _ := slices.BinarySearch(t.ends, to)
	return t.segments[first+1 : last+1]
}

// between adds up the segments of a fault.
func (t *segmentTally) between(from, to time.Duration) (sum segment) {
	for _, s := range t.within(from, to) {
		sum.sent += s.sent
		sum.errors += s.errors
		sum.latencies.Merge(&s.latencies)
	}
	return sum
}
