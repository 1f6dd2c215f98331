package summary

import (
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// resumption says how writes came back after a fault.
type resumption struct {
	Span                  // the longest episode, as clients saw it
	atLeast time.Duration // how long the store is known to have needed
	never   bool          // the load ended first
}

// shortestOutage is the part of an outage that must lie before the next fault, which is to blame for it otherwise.
const shortestOutage = time.Second

// outagesOf returns the outages between a fault and the next one.
func (t *faultTally) outagesOf(i int) (own []history.Outage) {
	start, next := t.injection(t.faults[i])[0], history.Forever
	if i+1 < len(t.faults) {
		next = t.faults[i+1].Start
	}
	for _, o := range t.outages {
		if !o.Suspected && o.To > start && o.From <= next-shortestOutage {
			own = append(own, o)
		}
	}
	return own
}

// resumption returns the longer of the wait for a fault's first write, and its longest episode. The load ended at end.
func (t *faultTally) resumption(i int, end time.Duration) resumption {
	first, acknowledged := t.firstOK(t.faults[i], end)
	r := resumption{Span: first, atLeast: max(0, first.Length()-t.unasked[first.To]), never: !acknowledged}
	var seen, certain []Span
	for _, o := range t.outagesOf(i) {
		seen = append(seen, Span{o.From, o.To})
		if asked := (Span{o.From, o.To - t.unasked[o.To]}); asked.Length() >= shortestOutage {
			certain = append(certain, asked)
		}
		r.never = r.never || o.To >= end && first.To < end
	}
	for _, e := range t.episodes(seen, t.faults[i]) {
		if e.Length() > r.Length() {
			r.Span = e
		}
	}
	for _, e := range t.episodes(certain, t.faults[i]) {
		r.atLeast = max(r.atLeast, e.Length())
	}
	return r
}

// episodes joins the outages of a fault that have too little service between them to call the store recovered. Those that begin during its
// injection stay apart, because each has a cause of its own, such as the next member of a rolling upgrade.
func (t *faultTally) episodes(outages []Span, f *history.Fault) (all []Span) {
	steps := t.injection(f)
	start, active := steps[0], steps[len(steps)-1]
	for _, o := range outages {
		n := len(all) - 1
		switch {
		case n >= 0 && o.From < all[n].To: // the same one, for another kind of operation
			all[n].To = max(all[n].To, o.To)
		case n >= 0 && o.From > active && o.From-all[n].To < history.ForGood:
			all[n].To = o.To
		default:
			all = append(all, Span{max(o.From, start), o.To})
		}
	}
	return all
}

// lastRelapse returns when the last outage ended that came after a fault's first one and still is part of its recovery; 0 = there is none.
func (t *faultTally) lastRelapse(i int) (end time.Duration) {
	f := t.faults[i]
	steps, calm := t.injection(f), f.End
	for _, o := range t.outagesOf(i) {
		if o.From-calm >= history.ForGood {
			break
		}
		calm = max(calm, o.To)
		if o.From > steps[len(steps)-1]+leastSilence {
			end = max(end, o.To)
		}
	}
	return end
}

// SlowestFault returns the fault after which writes took longest to resume. There must be a fault.
func (s *Summary) SlowestFault() Fault {
	slowest := s.Faults[0]
	for _, f := range s.Faults {
		if slowest.Resumed != Never && (f.Resumed == Never || f.Resumed > slowest.Resumed) {
			slowest = f
		}
	}
	return slowest
}
