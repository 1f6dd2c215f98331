package summary

import (
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// CatchUp is the time from healing a fault until a member answered and had applied what the cluster had committed at that moment.
// Statuses are polled, so the true time lies between AtLeast and Took.
type CatchUp struct {
	Node    history.NodeID
	AtLeast time.Duration
	Took    time.Duration // Never = it wasn't seen to catch up before another fault hit it, or the run ended
}

// String returns the time and the member for a table: "2.1 s (n3)".
func (c CatchUp) String() string {
	return fmt.Sprintf("%s (%s)", showPolled(c.AtLeast, c.Took), c.Node)
}

// ShowBounds returns the upper bound of a time, or the lower one if there is no other. The upper bound is marked as such if the true time
// may be notably shorter.
func ShowBounds(atLeast, atMost time.Duration) string {
	switch {
	case atMost == Never:
		return "≥ " + claims.ShowDuration(atLeast)
	case claims.IsLoose(atLeast, atMost):
		return "≤ " + claims.ShowDuration(atMost)
	}
	return claims.ShowDuration(atMost)
}

// showPolled is ShowBounds for a time that comes from polls, which is always marked.
func showPolled(atLeast, atMost time.Duration) string {
	if atLeast < atMost {
		return "≤ " + claims.ShowDuration(atMost)
	}
	return ShowBounds(atLeast, atMost)
}

// slowestOf returns the longest of some catch-up times, or the zero value.
func slowestOf(all []CatchUp) (slowest CatchUp) {
	for _, c := range all {
		if slowest.Node == "" || max(c.Took, c.AtLeast) > max(slowest.Took, slowest.AtLeast) {
			slowest = c
		}
	}
	return slowest
}

// ShowCatchUp returns the catch-up time of the slowest member after these faults, or claims.NoFigure.
func ShowCatchUp(faults ...Fault) string {
	var all []CatchUp
	for _, f := range faults {
		all = append(all, f.CatchUp...)
	}
	if all == nil {
		return claims.NoFigure
	}
	return slowestOf(all).String()
}

// pollMargin is longer than the time between two statuses of a member, even if a request times out.
const pollMargin = 2 * time.Second

// reconnectTime is how long a restarted member may have served before the polls have connected to it again.
const reconnectTime = 100 * time.Millisecond

// catchUps measures the targets of a fault. It leaves out those about which the statuses say nothing.
func (s *Summary) catchUps(h *history.History, f *history.Fault, t *faultTally, service *serviceTally) (all []CatchUp) {
	if !f.TookEffect || !hinders(f) || f.Does(history.ResetsTerms, history.Storms) {
		return nil
	}
	for _, node := range sortedNodes(f.Nodes) {
		down := downtimeOf(f, node)
		if down.To == 0 {
			continue
		}
		led, served := s.ledAgain(t, f, down.To), service.servedAgain(node, down.To)
		c, measured := s.catchUp(h, node, down, Span{led, t.nextHindrance(f, node, down.To)}, served)
		if lost := t.quorumLoss(h, led, led+c.AtLeast).From; c.AtLeast > 0 && lost != history.Forever {
			c, measured = s.catchUp(h, node, down, Span{led, lost}, served)
		}
		if measured && !leftOnCommand(h, f, node, down.To+c.AtLeast+pollMargin) {
			all = append(all, c)
		}
	}
	return all
}

// leftOnCommand reports whether the user's command has ended a member by some time. Nothing restarts it then, so it isn't catching up.
func leftOnCommand(h *history.History, f *history.Fault, node history.NodeID, until time.Duration) bool {
	hasExited := func(s history.Status) bool { return s.Node == node && s.State == "exited" }
	return f.Does(history.Writes) && (h.LeftDuring(f, node) || slices.ContainsFunc(h.StatusesBetween(f.Start, until), hasExited))
}

// hinders reports whether a fault can make its targets fall behind.
func hinders(f *history.Fault) bool {
	return !f.Beside && f.Does(history.Kills, history.Freezes, history.Slows, history.CutsLinks, history.StallsDisk, history.BreaksDisk,
		history.Starves, history.Removes)
}

// downtimeOf returns when a fault hit a member, and when it let the member return. To is 0 if that isn't known.
func downtimeOf(f *history.Fault, node history.NodeID) Span {
	for _, down := range f.Downtimes {
		if down.Node == node {
			return Span{down.From, down.To}
		}
	}
	if f.Does(history.Finishes) || f.HealFailed() {
		return Span{From: f.Start}
	}
	return Span{f.Start, f.Heal}
}

// ledAgain returns the first moment, from healed on, at which the cluster wasn't without a leader because of another fault.
func (s *Summary) ledAgain(t *faultTally, own *history.Fault, healed time.Duration) time.Duration {
	earlier := sort.Search(len(t.leaderHits), func(i int) bool { return t.leaderHits[i].Start >= healed })
	if earlier == 0 || t.leaderHits[earlier-1].ID == own.ID {
		return healed
	}
	begunBy := min(healed, verdict.FaultEnd(*t.leaderHits[earlier-1])) + pollMargin
	for _, gap := range s.leaderGaps.provenFrom(healed - pollMargin) {
		if gap.From >= begunBy {
			break
		}
		if end := s.leaderGaps.endOf(gap); end > healed {
			return end
		}
	}
	return healed
}

// nextHindrance returns the first moment, from healed on, at which another fault hinders a member, or the leader that it catches up from.
func (t *faultTally) nextHindrance(own *history.Fault, node history.NodeID, healed time.Duration) time.Duration {
	for f := range t.all.Between(healed, history.Forever) {
		if f.ID == own.ID || verdict.FaultEnd(*f) <= healed {
			continue
		}
		hitsLeader := f.Start >= healed && slices.Contains(f.Nodes, f.LeaderBefore)
		if (slices.Contains(f.Nodes, node) || hitsLeader) && hinders(f) && !f.Does(history.Slows) { // a slow member still catches up
			return max(f.Start, healed)
		}
	}
	return history.Forever
}

// catchUp measures one member. Only the span in which no other fault hindered it counts for the lower bound. So does an unanswered
// poll, but only if the member hadn't served any operation by then.
func (s *Summary) catchUp(h *history.History, node history.NodeID, down, unhindered Span, served time.Duration) (c CatchUp, measured bool) {
	healed, until := down.To, unhindered.To
	least, most := committedAt(h, node, down)
	if most.Applied == 0 && most.Revision == 0 {
		return c, false
	}
	c = CatchUp{Node: node, Took: Never}
	if converged := h.Meta.Converged; converged > healed && converged < until && len(s.Leaders) > 0 { // polling may end right after that
		c.Took, until, measured = converged-healed, converged, true
	}
	for _, status := range h.StatusesBetween(healed, until) {
		switch {
		case status.Node != node || slices.Contains(status.Unreadable, "applied"):
			continue
		case hasApplied(status, most):
			c.Took = status.At - healed
			return c, true
		case stateOf(status) == "silent":
			if status.At < served {
				c.AtLeast = max(c.AtLeast, status.At-unhindered.From-reconnectTime)
			}
		case !hasApplied(status, least):
			c.AtLeast = max(0, status.At-unhindered.From)
		}
		measured = true
	}
	return c, measured
}

// committedAt brackets what the cluster had committed at the end of a member's downtime. It returns the most advanced status of the last
// poll before that moment, and of the first poll after it.
func committedAt(h *history.History, node history.NodeID, down Span) (least, most history.Status) {
	seen := map[history.NodeID]bool{}
	for _, status := range slices.Backward(h.StatusesBetween(down.From-pollMargin, down.To)) {
		if status.Up && !seen[status.Node] {
			least, seen[status.Node] = furthest(least, status), true
		}
	}
	most, seen = least, map[history.NodeID]bool{node: true}
	for _, status := range h.StatusesBetween(down.To, down.To+pollMargin) {
		if !seen[status.Node] {
			most, seen[status.Node] = furthest(most, status), true
		}
	}
	return least, most
}

func furthest(a, b history.Status) history.Status {
	if b.Applied > a.Applied || b.Applied == a.Applied && b.Revision > a.Revision {
		return b
	}
	return a
}

// hasApplied reports whether a member answers and is as far as a goal: by its applied index, or else by its revision.
func hasApplied(status, goal history.Status) bool {
	if goal.Applied == 0 {
		return status.Up && status.Revision >= goal.Revision
	}
	return status.Up && status.Has(goal)
}
