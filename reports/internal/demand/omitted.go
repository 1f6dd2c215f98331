package demand

import (
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// This file says which share of the load was never sent. Each function is about some spans, which are in order and don't overlap.

// Plan says how many operations of a kind ("" = all) were asked for between two times since the load's start, or NaN if that isn't known.
type Plan = func(op string, from, to time.Duration) float64

// Withheld returns the share of the planned requests that Whitewater dropped, of one member or with "" of all. plan may be nil.
func (r *Record) Withheld(member history.NodeID, within []Span, plan Plan) float64 {
	steady := plan == nil || !(plan("", 0, r.load.Length()) > 0) // it may be NaN
	sum := func(spans []Span) (requests float64) {
		if steady {
			return total(spans).Seconds()
		}
		for _, s := range spans {
			requests += plan("", s.From-r.load.From, s.To-r.load.From)
		}
		return requests
	}
	// A lane's share of the load follows from what it was sent at other times. A slow member got less than that in a closed loop.
	var own, evenly, byRate, rates float64
	for _, node := range slices.Sorted(maps.Keys(r.lanes)) {
		l := r.lanes[node]
		dropped := sum(intersection(l.withheld, within))
		if node == member {
			own = dropped
		}
		evenly += dropped / float64(len(r.lanes))
		byRate += dropped * l.rate
		rates += l.rate
	}
	if evenly == 0 {
		return 0
	}
	if member == "" || r.redirected { // any lane's requests may have been meant for the member
		own = max(own, evenly, byRate/max(rates, 1e-9))
	}
	return own / sum(within)
}

// Stalls is the time in which the clients of a closed loop were waiting or being refused, and so sent fewer requests than they would have.
type Stalls struct {
	Share      float64 // of the time in which the clients were at work, on average over the members
	FailShare  float64 // the same for the stalls in which requests failed
	Longest    time.Duration
	Unfinished bool // the longest one outlasted the load
}

// Stalls returns those of the closed loops that have sent an operation or a group. A member and a workload narrow that down, unless they are "".
func (r *Record) Stalls(op string, member history.NodeID, workload string, within []Span) (worst Stalls) {
	own := groupOf(op)
	groups := []string{"", own} // clients that are stuck in one kind of request don't send the other kind either
	if own == "" {
		groups = []string{"", latency.Reads, latency.Writes}
	}
	if r.redirected {
		member = ""
	}
	for number := range len(r.meta.Workloads) + 1 {
		loop := seriesKey{member: member, group: own, closed: true, workload: history.WorkloadNumber(number)}
		if workload != "" && r.meta.FindWorkload(workload) != loop.workload || len(r.lanesOf(loop)) == 0 {
			continue
		}
		loop.group = ""
		busy := busyTime(r.lanesOf(loop), within)
		for _, loop.group = range groups {
			worst = worst.orWorse(stallsOf(r.lanesOf(loop), within, busy))
		}
	}
	return worst
}

func (s Stalls) orWorse(other Stalls) Stalls {
	return Stalls{max(s.Share, other.Share), max(s.FailShare, other.FailShare), max(s.Longest, other.Longest), s.Unfinished || other.Unfinished}
}

// lanesOf returns the series of a closed loop: that of its member, or else those of all.
func (r *Record) lanesOf(loop seriesKey) (all []*series) {
	only := loop.member
	for loop.member = range r.lanes {
		if s := r.series[loop]; s != nil && (only == "" || only == loop.member) {
			all = append(all, s)
		}
	}
	return all
}

// busyTime returns for how long the clients of a lane were at work, on average. They weren't in a long gap without any trouble, such as the sleep
// of a Jepsen test.
func busyTime(lanes []*series, within []Span) time.Duration {
	var idle time.Duration
	for _, lane := range lanes {
		for _, gap := range lane.gaps {
			if !gap.Troubled && gap.Length()-gap.Proven.Length() >= time.Second {
				idle += total(intersection(within, []Span{gap.Span}))
			}
		}
	}
	return total(within) - idle/time.Duration(len(lanes))
}

func stallsOf(lanes []*series, within []Span, busy time.Duration) (s Stalls) {
	var stalled, failing time.Duration
	for _, lane := range lanes {
		for _, b := range lane.brief {
			if part := total(intersection(within, []Span{b.Span})); part > 0 {
				stalled += min(part, b.total)
				s.Longest = max(s.Longest, b.longest)
			}
		}
		for _, gap := range lane.gaps {
			if !gap.stalls() {
				continue
			}
			part := total(intersection(within, []Span{gap.Span}))
			if part == 0 {
				continue
			}
			stalled += part
			if gap.Failed {
				failing += part
			}
			s.Longest, s.Unfinished = max(s.Longest, gap.Length()), s.Unfinished || gap.Unfinished
		}
	}
	all := max(1, float64(len(lanes))*float64(busy))
	s.Share, s.FailShare = min(1, float64(stalled)/all), min(1, float64(failing)/all)
	return s
}

// Unasked returns the share of the time in which a member got no requests, although it would have got many at its usual rate. That happens
// if its clients stay with another leader. sent is how many it got.
func (r *Record) Unasked(member history.NodeID, within []Span, sent int64) float64 {
	const many = 20 // random arrivals leave out that many in a row once in 500 million times
	var unasked time.Duration
	whole := total(within)
	for _, gap := range r.Gaps(member, within...) {
		lull := gap.Length() - gap.Trouble.Length()
		if lull >= leastWait && float64(sent)*lull.Seconds() > many*(whole-lull).Seconds() {
			unasked += lull
		}
	}
	return float64(unasked) / float64(max(1, whole))
}
