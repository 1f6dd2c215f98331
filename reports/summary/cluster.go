package summary

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Span is a stretch of the run.
type Span struct{ From, To time.Duration }

// Length is how long it lasts.
func (s Span) Length() time.Duration { return s.To - s.From }

// Leader is a leader that a majority agreed on, from when.
type Leader struct {
	At   time.Duration
	Node history.NodeID
	Term uint64
}

// Lane is the course of one member.
type Lane struct {
	Node  history.NodeID
	Spans []Stretch
	Cut   []Span // when a fault kept it from some of the others
}

// Stretch is a part of a lane.
type Stretch struct {
	Span
	State string // "leader", "follower", "no leader", "silent", "paused", "killed", "stopped", "exited"
	Term  uint64
}

// Member is what became of a member in the run.
type Member struct {
	Node      history.NodeID
	Restarts  int
	Snapshots int // that it received, because it was too far behind the leader
	DBBytes   int64
	Revision  int64
	Term      uint64
	Elected   int
	Crashes   []history.LogLine
	Exits     []history.Exit
	Notes     []string
}

// watchLeaders lists the leaders that the polls have seen: those that a majority names, that answer and name themselves, and that aren't
// cut off from that majority.
func (s *Summary) watchLeaders(h *history.History) {
	latest := map[history.NodeID]history.Status{}
	var active []*history.Fault
	var succession history.Succession
	unlisted := map[history.NodeID]bool{} // the members whose last election isn't in s.Leaders yet
	later := h.Faults
	clusters, earlier := h.Clusters(), 0 // the leaders of clusters before a restore, after which terms begin again
	for _, status := range h.Statuses {
		for status.At > clusters[0].Until {
			clusters, earlier = clusters[1:], len(s.Leaders)
			for node := range latest {
				latest[node] = history.Status{Node: node}
			}
		}
		latest[status.Node] = status
		if succession.See(&status) {
			unlisted[status.Node] = true
		}
		leader, ok := agreed(latest, len(h.Meta.Nodes))
		for len(later) > 0 && later[0].Start <= status.At {
			active, later = append(active, &later[0]), later[1:]
		}
		active = slices.DeleteFunc(active, func(f *history.Fault) bool { return f.End != 0 && f.End <= status.At })
		s.noteMajority(h.Meta.Nodes, latest, active, status.At)
		if !ok || cutOff(active, len(h.Meta.Nodes), leader.Node, status.At) {
			continue
		}
		leader.At = status.At
		if last := len(s.Leaders) - 1; last < earlier || leader.replaces(s.Leaders[last], unlisted[leader.Node]) {
			s.Leaders = append(s.Leaders, leader)
			delete(unlisted, leader.Node)
		}
	}
	s.LeaderPoll = pollPeriod(h.Statuses)
}

// ofScenario returns a history without the statuses that follow the faults after the load. Their elections are Whitewater's doing.
func ofScenario(h *history.History) *history.History {
	own := *h
	if after := faultsAfterLoad(h); len(after) > 0 {
		own.Statuses = h.StatusesBetween(-history.Forever, after[0].Start-1)
	}
	return &own
}

// faultsAfterLoad returns those that the final reads needed.
func faultsAfterLoad(h *history.History) []history.Fault {
	return slices.DeleteFunc(slices.Clone(h.Faults), func(f history.Fault) bool { return f.Purpose == "" || f.Start < h.Meta.LoadEnd })
}

// showsLeaders reports whether the statuses say anything about leaders. Otherwise, nothing is known about times without one.
func showsLeaders(h *history.History) bool {
	return slices.ContainsFunc(h.Statuses, func(s history.Status) bool { return s.Leader != "" || s.Term > 0 })
}

// replaces reports whether a leader is a new one. Without terms, that depends on whether its claim is new.
func (l Leader) replaces(last Leader, newClaim bool) bool {
	if l.Term == 0 && last.Term == 0 {
		return newClaim
	}
	return l.Term > last.Term || l.Term == last.Term && l.Node != last.Node
}

func agreed(latest map[history.NodeID]history.Status, nodes int) (Leader, bool) {
	votes := map[history.NodeID]int{}
	for _, status := range latest {
		if alive(status) && status.Leader != "" {
			votes[status.Leader]++
		}
	}
	for node, n := range votes {
		if n > nodes/2 && alive(latest[node]) && latest[node].Leader == node {
			return Leader{Node: node, Term: latest[node].Term}, true
		}
	}
	return Leader{}, false
}

// cutOff reports whether one of the faults that aren't over kept a member from the majority at that time.
func cutOff(faults []*history.Fault, members int, node history.NodeID, at time.Duration) bool {
	return slices.ContainsFunc(faults, func(f *history.Fault) bool { return at >= f.Active && cutsOff(f, members, node) })
}

// cutsOff reports whether a fault keeps a member from the majority.
func cutsOff(f *history.Fault, members int, node history.NodeID) bool {
	alone := f.Does(history.Isolates) || f.Does(history.Splits) && len(f.Nodes) <= members/2
	even := f.Does(history.Splits) && 2*len(f.Nodes) == members // neither half is a majority
	return f.TookEffect && (even || alone && slices.Contains(f.Nodes, node))
}

func alive(s history.Status) bool { return s.Up && (s.State == "running" || s.State == "") }

// pollPeriod is the median time between two looks at the same member.
func pollPeriod(statuses []history.Status) time.Duration {
	last := map[history.NodeID]time.Duration{}
	var gaps []time.Duration
	for _, s := range statuses {
		if before, ok := last[s.Node]; ok {
			gaps = append(gaps, s.At-before)
		}
		last[s.Node] = s.At
	}
	if len(gaps) == 0 {
		return 0
	}
	slices.Sort(gaps)
	return gaps[len(gaps)/2]
}

// lanes draws each member's course, in stretches of the same state and term.
func lanes(h *history.History) []Lane {
	at := map[history.NodeID]int{}
	out := make([]Lane, len(h.Meta.Nodes))
	for i, node := range h.Meta.Nodes {
		out[i].Node = node
		at[node] = i
	}
	for status := range sightings(h) {
		i, ok := at[status.Node]
		if !ok {
			continue
		}
		lane := &out[i]
		next := Stretch{Span{status.At, status.At}, stateOf(*status), status.Term}
		if last := len(lane.Spans) - 1; last >= 0 {
			if next.Term == 0 { // a member that does not answer keeps the term it had
				next.Term = lane.Spans[last].Term
			}
			lane.Spans[last].To = status.At
			if lane.Spans[last].State == next.State && lane.Spans[last].Term == next.Term {
				continue
			}
		}
		lane.Spans = append(lane.Spans, next)
	}
	for _, f := range h.Faults {
		for _, node := range cutMembers(h, &f) {
			if i, ok := at[node]; ok {
				out[i].Cut = append(out[i].Cut, Span{f.Active, f.End})
			}
		}
	}
	return out
}

// cutMembers returns the members that a fault kept from some of the others.
func cutMembers(h *history.History, f *history.Fault) []history.NodeID {
	switch {
	case !f.Does(history.CutsLinks):
		return nil
	case len(f.Link) > 0:
		return f.Link
	case f.Shape == faultnames.Bridge: // its target is the one member that reaches all others
		return slices.DeleteFunc(slices.Clone(h.Meta.Nodes), func(node history.NodeID) bool { return slices.Contains(f.Nodes, node) })
	}
	return f.Nodes
}

func stateOf(s history.Status) string {
	switch {
	case isDown(&s):
		return s.State
	case !s.Up:
		return "silent"
	case s.Leader == s.Node:
		return "leader"
	case s.Leader == "":
		return "no leader"
	}
	return "follower"
}

func members(h *history.History) []Member {
	elected, logged := map[history.NodeID]int{}, false
	for _, c := range h.Clusters() {
		for _, e := range c.Evidence {
			elected[e.Node] += len(e.Leads)
			logged = logged || len(e.Leads) > 0
		}
	}
	if !logged { // the logs of most stores can't be read
		for _, node := range successiveLeaders(h) {
			elected[node]++
		}
	}
	out := make([]Member, 0, len(h.Meta.Nodes))
	for _, node := range h.Meta.Nodes {
		m := Member{Node: node, Elected: elected[node]}
		for _, s := range h.Statuses {
			if s.Node == node && s.Up {
				m.DBBytes, m.Revision, m.Term = s.DBBytes, s.Revision, max(m.Term, s.Term)
			}
		}
		for _, e := range h.Evidence {
			if e.Node == node {
				m.Restarts += e.Restarts
				m.Snapshots += e.Received
				m.Crashes = append(m.Crashes, e.Crashes...)
				m.Exits = append(m.Exits, e.Exits...)
				m.Notes = append(m.Notes, e.Notes...)
			}
		}
		out = append(out, m)
	}
	return out
}

// longestIn is the longest of the spans' parts in a phase.
func longestIn(spans []Span, r *latency.Recording, phase string) (longest Span) {
	for _, s := range spans {
		if phase == latency.All || phase == "" {
			longest = longer(longest, s)
			continue
		}
		for _, p := range history.PhasesFrom(r.Phases, s.From) {
			if p.From >= s.To {
				break
			}
			if p.Name == phase {
				longest = longer(longest, Span{max(s.From, p.From), min(s.To, p.To)})
			}
		}
	}
	return longest
}

// sortedNodes are the members of a set in order of name.
func sortedNodes(nodes []history.NodeID) []history.NodeID {
	return slices.SortedFunc(slices.Values(nodes), func(a, b history.NodeID) int {
		return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b))
	})
}
