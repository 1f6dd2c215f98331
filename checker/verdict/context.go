package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/moments"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// Around says what the cluster was doing during the operations: the faults that were open and who led.
func Around(h *history.History, ops []history.Op) []string {
	if len(ops) == 0 {
		return nil
	}
	from, to := ops[0].Call, ops[0].Call
	for _, op := range ops {
		from, to = min(from, op.Call), max(to, op.Call)
		if op.Result.Outcome != history.Unknown {
			to = max(to, op.Return)
		}
	}
	return Meanwhile(h, from, to)
}

// meanwhileLines bounds what Meanwhile returns.
const meanwhileLines = 12

// Meanwhile is what happened to the cluster between two moments.
func Meanwhile(h *history.History, from, to time.Duration) []string {
	var lines []string
	for _, fault := range h.Faults {
		if Active(&fault, from, to) && !faultnames.IsProgress(fault.Name) {
			lines = append(lines, faultLine(h, &fault))
		}
	}
	var leaders []string
	for _, s := range leaderStatements(h, to) {
		if s.At < from {
			leaders = nil // only the last leader before the beginning matters
		}
		term := fmt.Sprintf(" in term %d", s.Term)
		if s.Term == 0 {
			term = "" // this store has none
		}
		leaders = append(leaders, fmt.Sprintf("%s led%s, as %s said at %s", s.Leader, term, s.Node, h.When(s.At)))
	}
	return clip(append(lines, leaders...), meanwhileLines, 0)
}

// leaderStatements returns the first status that named each leader, up to a moment. Without terms, only a leader's own word counts,
// because a follower's may be out of date.
func leaderStatements(h *history.History, to time.Duration) (first []*history.Status) {
	for _, c := range h.Clusters() { // after a restore, terms begin again
		var succession history.Succession
		var term uint64
		var named []history.NodeID // in that term
		for i := 0; i < len(c.Statuses) && c.Statuses[i].At <= to; i++ {
			s := &c.Statuses[i]
			elected := succession.See(s)
			switch {
			case !s.Up || s.NamedLeader() == "" || s.Term < term:
			case s.Term > term, s.Term == 0 && elected:
				first, term, named = append(first, s), s.Term, []history.NodeID{s.Leader}
			case s.Term > 0 && !slices.Contains(named, s.Leader):
				first, named = append(first, s), append(named, s.Leader)
			}
		}
	}
	return first
}

// faultLine is a fault in one line: what, whom, when.
func faultLine(h *history.History, fault *history.Fault) string {
	what := fault.Name
	if fault.Shape != "" {
		what += " (" + fault.Shape + ")"
	}
	end := "never healed"
	if fault.End > 0 {
		end = "healed at " + h.When(fault.End)
	}
	return fmt.Sprintf("fault %s on %s from %s, %s", what, NodeList(fault.Nodes), h.When(FaultBegin(*fault)), end)
}

// NodeList is members' names for a sentence.
func NodeList(nodes []history.NodeID) string {
	return cmp.Or(spelling.Join(nodes, ", "), "no member")
}

// Forever stands for a time that has not come.
const Forever = history.Forever

// FaultBegin is when the fault took effect, which is the time that readers see.
func FaultBegin(fault history.Fault) time.Duration { return max(fault.Start, fault.Active) }

// FaultEnd is when the fault's effect was over; forever if it was never healed.
func FaultEnd(fault history.Fault) time.Duration {
	if fault.End == 0 && fault.Heal == 0 {
		return Forever
	}
	return max(fault.End, fault.Heal, fault.Start)
}

// Active reports whether a fault was active at any time between two moments.
func Active(fault *history.Fault, from, to time.Duration) bool {
	return fault.Start <= to && FaultEnd(*fault) >= from
}

// IndexFaults is for code that asks about many times, which would be slow with a loop over all faults of a long run. A fault counts from its
// start until its end, or forever if its effect may remain.
func IndexFaults(h *history.History) *moments.Index[history.Fault] {
	return moments.NewIndex(h.Faults, func(f *history.Fault) (from, to time.Duration) {
		if f.MayRemain() {
			return f.Start, Forever
		}
		return f.Start, FaultEnd(*f)
	})
}

// FaultOn reports whether a fault hit the member at any time between two moments.
func FaultOn(h *history.History, node history.NodeID, from, to time.Duration) bool {
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return Active(&f, from, to) && slices.Contains(f.Nodes, node) })
}
