package summary

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// This file says when the polls show that there was a leader, and when they show that there was none. They often show neither: between
// two polls that differ, or while members don't answer.

// view is what a member said about the leader, from the first to the last of the polls in a row in which it said the same.
type view struct {
	Span
	opinion
}

// opinion names a leader. The zero value names none, as does a member that is down.
type opinion struct {
	leader history.NodeID
	term   uint64
	silent bool // the member ran without answering, so it may have followed anybody
}

func opinionOf(s *history.Status) opinion {
	switch {
	case isDown(s):
		return opinion{}
	case !s.Up || slices.Contains(s.Unreadable, "leader"):
		return opinion{silent: true}
	}
	return opinion{leader: s.Leader, term: s.Term}
}

// views has each member's views, in order. Reading them by time drops those that have passed.
type views map[history.NodeID][]view

func viewsOf(h *history.History) views {
	all, faults := views{}, h.Faults
	for status := range sightings(h) {
		for ; len(faults) > 0 && faults[0].Start <= status.At; faults = faults[1:] {
			all.confirm(&faults[0])
		}
		own, said := all[status.Node], opinionOf(status)
		if last := len(own) - 1; last >= 0 && own[last].opinion == said {
			own[last].To = status.At
		} else {
			all[status.Node] = append(own, view{Span{status.At, status.At}, said})
		}
	}
	// A leader that is only too busy to answer, as during a defragmentation, is still there if it next answers in the same term.
	for node, own := range all {
		for i := 1; i+1 < len(own); i++ {
			if before := own[i-1].opinion; own[i].silent && before.leader == node && before == own[i+1].opinion {
				own[i].leader, own[i].term = node, before.term
			}
		}
	}
	return all
}

// confirm extends the latest views until the start of a fault, if they name the leader that the fault has found then.
func (v views) confirm(f *history.Fault) {
	namesLeader := func(own []view) bool {
		return len(own) > 0 && own[len(own)-1].opinion == opinion{leader: f.LeaderBefore, term: f.TermBefore}
	}
	if !namesLeader(v[f.LeaderBefore]) {
		return
	}
	for _, own := range v {
		if namesLeader(own) {
			own[len(own)-1].To = max(own[len(own)-1].To, f.Start)
		}
	}
}

// around returns a member's last opinion until a moment, and its first one after it. The moments must not decrease.
func (v views) around(node history.NodeID, at time.Duration) (before, after opinion) {
	own := v[node]
	for len(own) > 1 && own[1].From <= at {
		own = own[1:]
	}
	v[node] = own
	if len(own) == 1 || at < own[0].To {
		return own[0].opinion, own[0].opinion
	}
	return own[0].opinion, own[1].opinion
}

// leads reports whether a member certainly led a majority just after a moment, and whether it possibly did.
func (v views) leads(nodes []history.NodeID, candidate history.NodeID, at time.Duration) (certainly, possibly bool) {
	sure, maybe, answering := 0, 0, 0
	for _, node := range nodes {
		before, after := v.around(node, at)
		follows := before.leader == candidate && after.leader == candidate && before.term == after.term
		mayFollow := before.leader == candidate || after.leader == candidate || before.silent || after.silent
		if node == candidate {
			certainly, possibly = follows, mayFollow
		}
		if follows {
			sure++
		}
		if follows && !before.silent && !after.silent {
			answering++
		}
		if mayFollow {
			maybe++
		}
	}
	return certainly && answering > 0 && sure > len(nodes)/2, possibly && maybe > len(nodes)/2
}

// leaderlessByPolls returns the spans in which there may have been no leader, and the parts of them in which there was none. A leader
// names itself, and so does a majority. One that is cut off from the majority is none, whatever its followers still believe.
func leaderlessByPolls(h *history.History) (possible, proven []Span) {
	nodes, v := h.Meta.Nodes, viewsOf(h)
	moments := turningPoints(h, v)
	var active []*history.Fault
	later := h.Faults
	for i := 0; i+1 < len(moments); i++ {
		at := moments[i]
		for ; len(later) > 0 && later[0].Start <= at; later = later[1:] {
			active = append(active, &later[0])
		}
		active = slices.DeleteFunc(active, func(f *history.Fault) bool { return verdict.FaultEnd(*f) <= at })
		var led, mayHaveLed bool
		for _, node := range nodes {
			certainly, possibly := v.leads(nodes, node, at)
			for _, f := range active {
				if cutsOff(f, len(nodes), node) {
					beingChanged := at < f.Active || f.Heal != 0 && at >= f.Heal
					certainly, possibly = false, possibly && beingChanged
				}
			}
			led, mayHaveLed = led || certainly, mayHaveLed || possibly
		}
		if !led {
			possible = appendJoined(possible, Span{at, moments[i+1]})
		}
		if !mayHaveLed {
			proven = appendJoined(proven, Span{at, moments[i+1]})
		}
	}
	return possible, proven
}

// turningPoints returns the moments at which a view or a partition changes, from when all members had been polled until the last poll.
func turningPoints(h *history.History, v views) (moments []time.Duration) {
	var first time.Duration
	for _, node := range h.Meta.Nodes {
		if len(v[node]) == 0 {
			return nil
		}
		first = max(first, v[node][0].From)
		for _, seen := range v[node] {
			moments = append(moments, seen.From, seen.To)
		}
	}
	for i := range h.Faults {
		if f := &h.Faults[i]; f.Does(history.CutsLinks) {
			moments = append(moments, f.Start, f.Active, f.Heal, f.End)
		}
	}
	moments = slices.DeleteFunc(moments, func(at time.Duration) bool { return at < first || at > lastPoll(h) })
	slices.Sort(moments)
	return slices.Compact(moments)
}

// lastPoll returns the time of the last status, or history.Forever if there is none.
func lastPoll(h *history.History) time.Duration {
	if len(h.Statuses) == 0 {
		return history.Forever
	}
	return h.Statuses[len(h.Statuses)-1].At
}

// appendJoined appends a span, or extends the last one if that ends where it begins.
func appendJoined(spans []Span, next Span) []Span {
	if last := len(spans) - 1; last >= 0 && spans[last].To == next.From {
		spans[last].To = next.To
		return spans
	}
	return append(spans, next)
}
