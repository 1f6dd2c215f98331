package summary

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/internal/demand"
)

// resumption says how writes came back after a fault.
type resumption struct {
	Span                  // the longest episode, as clients saw it
	atLeast time.Duration // how long the store is known to have needed
	never   bool          // the load ended first
}

// shortestOutage is how long a gap must be to count as an outage. That much of it must lie before the next fault, which is to blame otherwise.
const shortestOutage = time.Second

// outagesOf returns the outages between a fault and the next one: the gaps that may have had one, and the parts of them that surely did.
func (t *faultTally) outagesOf(i int) (possible []demand.Gap, proven []Span) {
	start, next := t.injection(t.faults[i])[0], t.next(i)
	first := sort.Search(len(t.outages), func(i int) bool { return t.outages[i].From >= start-t.longestOutage })
	for _, gap := range t.outages[first:] {
		if gap.From >= next {
			break
		}
		if gap.To <= start || gap.Trouble.From > next-shortestOutage {
			continue
		}
		possible = append(possible, gap)
		if gap.Proven.Length() >= shortestOutage && gap.Proven.To > start && gap.Proven.From <= next-shortestOutage {
			proven = append(proven, Span(gap.Proven))
		}
	}
	return possible, proven
}

// next returns when the fault after the one at index i began; history.Forever if there is none.
func (t *faultTally) next(i int) time.Duration {
	if i+1 < len(t.faults) {
		return t.faults[i+1].Start
	}
	return history.Forever
}

// findOutages notes the gaps that are long enough for an outage, and in which some request went unserved.
func (t *faultTally) findOutages(record *demand.Record) {
	t.gaps = func(within Span) []demand.Gap { return record.Gaps("", demand.Span(within)) }
	if t.hasWrites {
		t.gaps = func(within Span) []demand.Gap { return record.WriteGaps(demand.Span(within)) }
	}
	t.outages = t.gaps(Span(record.Load()))
	if t.hasWrites { // a closed loop sends no writes while its clients are stuck in reads
		for _, gap := range record.Gaps("", record.Load()) {
			gap.Proven = demand.Span{}
			t.outages = append(t.outages, gap)
		}
	}
	t.outages = slices.DeleteFunc(t.outages, func(gap demand.Gap) bool { return !gap.Troubled || gap.Length() < shortestOutage })
	slices.SortStableFunc(t.outages, func(a, b demand.Gap) int { return cmp.Compare(a.From, b.From) })
	for _, gap := range t.outages {
		t.longestOutage = max(t.longestOutage, gap.Length())
	}
}

// resumption returns the longer of the wait for a fault's first write, and its longest episode. The load ended at end.
func (t *faultTally) resumption(i int, end time.Duration) resumption {
	first, acknowledged := t.firstOK(t.faults[i], end)
	r := resumption{Span: first, never: !acknowledged}
	for _, gap := range t.gaps(first) { // there are several if earlier writes were acknowledged meanwhile
		r.atLeast += gap.Proven.Length()
	}
	possible, proven := t.outagesOf(i)
	var seen []Span
	for _, gap := range possible {
		seen = append(seen, Span(gap.Span))
		r.never = r.never || gap.Unfinished && first.To < end
	}
	for _, e := range t.episodes(seen, t.faults[i]) {
		r.Span = longer(r.Span, e)
	}
	for _, e := range t.episodes(proven, t.faults[i]) {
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
	possible, _ := t.outagesOf(i)
	for _, o := range possible {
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
