package summary

import (
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// episode is a run of outages with too little service between them to call the store recovered.
type episode struct {
	Span
	outages int
}

// resumption says how writes came back after a fault.
type resumption struct {
	episode               // the longest, as clients saw it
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
	r := resumption{episode: episode{first, 1}, atLeast: max(0, first.Length()-t.unasked[first.To]), never: !acknowledged}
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
			r.episode = e
		}
	}
	for _, e := range t.episodes(certain, t.faults[i]) {
		r.atLeast = max(r.atLeast, e.Length())
	}
	return r
}

// episodes groups the outages of a fault. Those that begin during its injection stay apart, because each has a cause of its own, such as
// the next member of a rolling upgrade.
func (t *faultTally) episodes(outages []Span, f *history.Fault) (all []episode) {
	steps := t.injection(f)
	start, active := steps[0], steps[len(steps)-1]
	for _, o := range outages {
		n := len(all) - 1
		switch {
		case n >= 0 && o.From < all[n].To: // the same one, for another kind of operation
			all[n].To = max(all[n].To, o.To)
		case n >= 0 && o.From > active && o.From-all[n].To < history.ForGood:
			all[n].To = o.To
			all[n].outages++
		default:
			all = append(all, episode{Span{max(o.From, start), o.To}, 1})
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

// outageParts explains the slowest recovery, if one figure doesn't say it all.
func (s *Summary) outageParts() (parts []string) {
	if len(s.Faults) == 0 || !s.Timed() {
		return nil
	}
	f := s.SlowestFault()
	if f.episode.outages > 1 {
		parts = append(parts, fmt.Sprintf("writes stopped %d times, %s", f.episode.outages, s.fromUntil(f.episode.Span)))
	} else if s.outageBeganLater(f) && !s.silenceIsLateOutage() {
		parts = append(parts, fmt.Sprintf("writes stopped %s after the fault began, %s", claims.ShowDuration(f.episode.From-f.Start), s.fromUntil(f.episode.Span)))
	}
	if after := f.episode.To - f.End; f.episode.outages <= 1 && f.episode.From < f.End && after >= shortestOutage && f.End > 0 {
		parts = append(parts, fmt.Sprintf("no write succeeded for %s after the fault was healed", claims.ShowDuration(after)))
	}
	unasked := f.Resumed - f.AtLeast
	if f.Resumed == Never || unasked < max(tenth, f.Resumed/20) {
		return parts
	}
	parts = append(parts, fmt.Sprintf("the cluster may have been back %s before clients noticed, because no write was sent", claims.ShowDuration(unasked)))
	if f.LeaderGap > 0 {
		parts = append(parts, fmt.Sprintf("it had no leader for %s", claims.ShowDuration(f.LeaderGap)))
	}
	return parts
}

// outageBeganLater reports whether a fault's longest outage is notable, and began well after the moment from which recovery counts.
func (s *Summary) outageBeganLater(f Fault) bool {
	start := max(f.Start, s.Meta.LoadStart)
	if f.Does(history.Storms) {
		start = f.Heal
	}
	return f.episode.Length() >= leastSilence && f.episode.From-start >= shortestOutage
}

// LateOutage says when the slowest fault's outage began, if that was well after the fault began; "" = it wasn't. There must be a fault.
func (s *Summary) LateOutage() string {
	f := s.SlowestFault()
	if !s.outageBeganLater(f) {
		return ""
	}
	return "the outage began at " + s.Moment(f.episode.From)
}

// silenceIsLateOutage reports whether the longest silence is the slowest fault's late outage, so that one line describes both.
func (s *Summary) silenceIsLateOutage() bool {
	if len(s.Faults) == 0 {
		return false
	}
	f := s.SlowestFault()
	return s.outageBeganLater(f) && s.fromUntil(f.episode.Span) == s.fromUntil(s.silence)
}
