package health

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/shortage"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

const (
	// A member is stuck if all of its statuses in the last stuckFor of history.TimeToRecover show the same problem, and there are stuckStatuses of them.
	stuckFor      = 20 * time.Second
	stuckStatuses = 10
	// A store that is larger, or was under load for longer, may rightly need more time to start or to catch up.
	smallStoreBytes = 64 << 20
	shortLoad       = 5 * time.Minute
)

// Recovery judges that all members answer, agree on a leader, catch up, and serve once every fault is healed. A member that is only slow
// makes it unknown: a violation needs one that runs and makes no progress at all.
func Recovery(_ context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f, m := check.NewFindings("recovery", h, lim), &h.Meta
	if m.Healed == 0 || m.FinalStart == 0 || len(h.Statuses) == 0 {
		return f.Done(0, "", "the members were not watched after healing")
	}
	if m.Converged > 0 {
		checkService(f)
		return f.Done(len(h.Statuses), "the members recovered "+certificate.Ago(m.Converged-m.Healed)+" after healing", "")
	}
	if excuse := excuseOfRecovery(h, m.FinalStart); excuse != "" {
		f.Doubt("recovery-excused", "the members didn't recover, but %s", excuse)
		return f.Done(len(h.Statuses), "", "")
	}
	last := map[history.NodeID][]history.Status{}
	for _, s := range h.Statuses {
		if s.At >= m.FinalStart-stuckFor && s.At <= m.FinalStart {
			last[s.Node] = append(last[s.Node], s)
		}
	}
	for _, node := range m.Nodes {
		if kind, what := stuck(h, last, node); kind != "" {
			failStuck(f, kind, what, node, last, m.FinalStart)
		}
	}
	f.Doubt("slow-recovery", "the members didn't recover in time, but none is clearly stuck")
	return f.Done(len(h.Statuses), "", "")
}

// checkService judges members that have caught up, and still serve no reads. The others must serve, or the cause may be the client's.
func checkService(f *check.Findings) {
	h, unserved := f.History, map[history.NodeID][]history.Status{}
	for _, s := range h.Statuses {
		if s.Unserved != "" {
			unserved[s.Node] = append(unserved[s.Node], s)
		}
	}
	maps.DeleteFunc(unserved, func(_ history.NodeID, tries []history.Status) bool {
		return tries[len(tries)-1].At < h.Meta.FinalStart+history.TimeToRecover || !tries[len(tries)-1].Up
	})
	for _, node := range slices.Sorted(maps.Keys(unserved)) {
		last := unserved[node][len(unserved[node])-1]
		what := fmt.Sprintf("%s has caught up, but serves no reads (%s)", node, last.Unserved)
		if excuseOfRecovery(h, last.At) != "" || damaged(h, node) || 2*len(unserved) >= len(h.Meta.Nodes) {
			f.Doubt("no-service", "%s", what)
		} else {
			failStuck(f, "no-service", what, node, unserved, last.At)
		}
	}
}

func failStuck(f *check.Findings, kind, what string, node history.NodeID, last map[history.NodeID][]history.Status, at time.Duration) {
	h := f.History
	c := f.Fail(verdict.OfMember(kind, node, at), fmt.Sprintf("%s after all faults were healed, %s", certificate.Ago(at-h.Meta.Healed), what), nil).
		Show(lastStatuses(h, last, node)).During(h, h.Meta.Healed, at)
	if stacks := h.Stacks(node); len(stacks) > 0 {
		c.Show(check.LinesTable("the goroutines of "+string(node)+", whose log ends with their whole stacks", stacks[:min(len(stacks), verdict.TableRows)]))
	}
}

// excuseOfRecovery returns why no member can be blamed at some time, or "".
func excuseOfRecovery(h *history.History, at time.Duration) string {
	m := &h.Meta
	unhealed := func(f history.Fault) bool {
		return f.End == 0 || healFailed(f) || f.Error != "" && len(f.Nodes) > 0 && f.MayDo(history.Removes, history.Replaces, history.Fills)
	}
	large := func(s history.Status) bool { return s.DBBytes > smallStoreBytes }
	switch {
	case at-m.Healed < history.TimeToRecover:
		return "the run ended before their time was up"
	case slices.ContainsFunc(h.Faults, unhealed):
		return "a fault could not be healed"
	case m.Lossy:
		return "the store doesn't claim to keep its data"
	case shortage.Of(h) != "":
		return "the machine ran out of something"
	case slices.ContainsFunc(h.Statuses, large) || m.LoadEnd-m.LoadStart > shortLoad:
		return "the store may be too large for the time that they had"
	case 2*m.LoadStart > history.TimeToRecover:
		return "they were slow to start at the beginning, too"
	}
	return ""
}

// healFailed reports whether healing a fault ended with an error.
func healFailed(f history.Fault) bool { return strings.Contains(f.Error, "heal: ") }

// damaged reports whether a fault of its disk may keep a member from working. If the disk only refused, that ends with the process that saw it.
func damaged(h *history.History, node history.NodeID) bool {
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
		return f.MayDamage(node) || f.Does(history.BreaksDisk) && slices.Contains(f.Nodes, node) && !gaveUp(h, f, node)
	})
}

// gaveUp reports whether a member ended because of a fault, and no other fault can have started it again before that one was healed.
func gaveUp(h *history.History, f history.Fault, node history.NodeID) bool {
	starts := func(other history.Fault) bool {
		return other.ID != f.ID && other.Does(history.Kills) && slices.Contains(other.Nodes, node) && other.Start <= f.End && other.End >= f.Start
	}
	return !slices.ContainsFunc(h.Faults, starts) && slices.ContainsFunc(h.Evidence, func(e history.Evidence) bool {
		return e.Node == node && slices.ContainsFunc(e.Exits, func(x history.Exit) bool { return f.Ends(node, x.At) })
	})
}

// stuck returns how a member is stuck, or "". One that has ended is left to the check of crashes.
func stuck(h *history.History, last map[history.NodeID][]history.Status, node history.NodeID) (kind, what string) {
	always := func(node history.NodeID, is func(history.Status) bool) bool {
		return len(last[node]) >= stuckStatuses && !slices.ContainsFunc(last[node], func(s history.Status) bool { return !is(s) })
	}
	if len(last[node]) == 0 || damaged(h, node) {
		return "", ""
	}
	applied := last[node][0].Applied
	var answering []history.NodeID // they show that the machine isn't just too busy
	ahead, led, intact := false, false, 0
	for _, other := range h.Meta.Nodes {
		if !always(other, func(s history.Status) bool { return s.Up }) {
			continue
		}
		if answering = append(answering, other); !damaged(h, other) {
			intact++
		}
		leads := always(other, func(s history.Status) bool { return s.Leader == other })
		ahead = ahead || leads && !last[node][0].Has(last[other][0])
		led = led || slices.ContainsFunc(last[other], func(s history.Status) bool { return s.Leader != "" })
	}
	switch {
	case !led && intact == len(h.Meta.Nodes) && node == answering[0]:
		return "no-leader", "all members answer, but none has a leader"
	case !led || 2*len(answering) <= len(h.Meta.Nodes): // without a working majority, a member may wait for the others
	case always(node, func(s history.Status) bool { return !s.Up && s.State == "running" }):
		return "no-answer", fmt.Sprintf("%s runs, but doesn't answer", node)
	case ahead && applied > 0 && always(node, func(s history.Status) bool { return s.Up && s.Applied == applied }):
		return "behind", fmt.Sprintf("%s is behind the leader, and stays at entry %d", node, applied)
	}
	return "", ""
}

func lastStatuses(h *history.History, last map[history.NodeID][]history.Status, bad history.NodeID) func() verdict.Table {
	return check.LazyTable("the members' last statuses", []string{"member", "at", "process", "leader", "term", "applied"}, func(t *verdict.Table) {
		for _, node := range h.Meta.Nodes {
			if n := len(last[node]); n > 0 {
				s := last[node][n-1]
				t.Add(node == bad, string(node), h.When(s.At), s.State, string(s.Leader), fmt.Sprint(s.Term), fmt.Sprint(s.Applied))
			}
		}
	})
}
