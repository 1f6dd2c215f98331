package health

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/doubt"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// A member is stuck if all of its statuses in the last two thirds of its time to recover show the same problem, and there are at least
// stuckStatuses of them.
const stuckStatuses = 10

// Recovery checks that all members answer, agree on a leader, catch up, and serve once every fault is healed, and that no shutdown hangs.
// A member that is only slow makes it unknown: a violation needs one that runs and makes no progress at all.
func Recovery(_ context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f, m := check.NewFindings("recovery", h, lim), &h.Meta
	checkShutdowns(f)
	checkHeals(f)
	checkJoins(f, lim)
	checkFollowers(f)
	switch {
	case m.Healed == 0 || m.FinalStart == 0 || len(h.Statuses) == 0:
		return f.Done(0, "", "the members were not monitored after healing")
	case m.Converged > 0:
		checkService(f)
		checkCatchUp(f)
		checkMemberLists(f)
		checkTransfers(f)
		return f.Done(len(h.Statuses), "the members agreed "+certificate.Ago(m.Converged-m.Healed)+" after the load", "")
	case m.FinalStart-m.Healed < m.RecoveryTime():
		f.Doubt("no-time-to-recover", "the members didn't recover, but the run ended before the recovery deadline")
		return f.Done(len(h.Statuses), "", "")
	}
	last, found := byMember(h.StatusesBetween(m.FinalStart-m.RecoveryTime()*2/3, m.FinalStart)), false
	for _, node := range m.Nodes {
		if s := last.stuck(h, node); s.kind != "" {
			fileStuck(f, s, last, m.FinalStart)
			found = true
		}
	}
	if gap := gapOf(h, history.CoversStatus, m.Nodes...); gap != "" {
		f.Doubt("unreadable-status", "%s", gap)
	} else if !found {
		f.Doubt(doubt.NotRecovered, "%s", last.unexplained(m.Nodes))
	}
	return f.Done(len(h.Statuses), "", "")
}

// statuses are some statuses of each member, in the order of their times.
type statuses map[history.NodeID][]history.Status

func byMember(all []history.Status) statuses {
	of := statuses{}
	for _, s := range all {
		of[s.Node] = append(of[s.Node], s)
	}
	return of
}

// unexplained says that the members didn't recover, and quotes the first of their last statuses that couldn't be read completely.
func (last statuses) unexplained(nodes []history.NodeID) string {
	for _, node := range nodes {
		if n := len(last[node]); n > 0 && last[node][n-1].Problem != "" {
			return fmt.Sprintf("the members didn't recover in time, but none is clearly stuck (the status of %s: %s)", node, last[node][n-1].Problem)
		}
	}
	return "the members didn't recover in time, but none is clearly stuck"
}

// stuckMember is how a member is stuck. The zero value means that it isn't.
type stuckMember struct {
	kind, what string
	node       history.NodeID
	all        bool   // the other members have the same problem, so any of them may be the cause
	plea       string // an excuse whose circumstances are given; "" = none
	// since is when the member should have begun to recover, and when says why; "" = since all faults were healed.
	since time.Duration
	when  string
}

// stuck returns how a member is stuck. One that has exited is left to the check of crashes.
func (last statuses) stuck(h *history.History, node history.NodeID) stuckMember {
	if len(last[node]) == 0 {
		return stuckMember{}
	}
	first, members := last[node][0], h.Meta.Nodes
	silent := func(s history.Status) bool { return !s.Up && s.State == "running" }
	var answering, hanging []history.NodeID
	var leader history.NodeID
	led := servedWithoutLeader(h)
	for _, other := range members {
		if last.always(other, silent) {
			hanging = append(hanging, other)
		}
		if !last.always(other, func(s history.Status) bool { return s.Up }) {
			continue
		}
		answering = append(answering, other)
		if last.always(other, func(s history.Status) bool { return s.Leader == other }) {
			leader = other
		}
		led = led || slices.ContainsFunc(last[other], func(s history.Status) bool { return s.Leader != "" })
	}
	switch {
	case !led && len(answering) == len(members) && node == members[0]:
		return stuckMember{kind: broken.NoLeader, what: "all members respond, but none has a leader", node: node, all: true}
	case 2*len(hanging) >= len(members) && len(hanging)+len(answering) == len(members) && node == hanging[0]:
		return stuckMember{kind: broken.NoAnswer, what: fmt.Sprintf("all members are running, but %v don't respond", hanging), node: node, all: true}
	case !led || 2*len(answering) <= len(members): // without a working majority, a member may wait for the others
	case leader != "" && removedLate(h, node, last[leader][0]):
	case slices.Contains(hanging, node) && staysRemoved(h, node): // it is no longer asked
		return stuckMember{kind: broken.NoAnswer, what: fmt.Sprintf("%s hasn't been added again", node), node: node}
	case slices.Contains(hanging, node):
		return stuckMember{kind: broken.NoAnswer, what: fmt.Sprintf("%s is running, but doesn't respond", node), node: node}
	case leader == "":
	case first.Applied > 0 && !first.Has(last[leader][0]) && last.always(node, func(s history.Status) bool { return s.Up && s.Applied == first.Applied }):
		return stuckMember{kind: broken.Behind, what: fmt.Sprintf("%s is behind the leader, and stays at entry %d", node, first.Applied), node: node}
	case first.Term > 0 && last.always(node, func(s history.Status) bool { return s.Up && s.Leader == "" && !s.Inferred }):
		return stuckMember{kind: broken.NoLeader, what: fmt.Sprintf("%s responds, but doesn't know that %s is the leader", node, leader), node: node}
	}
	return stuckMember{}
}

// staysRemoved reports whether a member's removal couldn't be healed.
func staysRemoved(h *history.History, node history.NodeID) bool {
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
		return f.Does(history.Removes) && f.HealFailed() && slices.Contains(f.Nodes, node)
	})
}

// removedLate reports whether another member's status shows that a removal has taken effect after Whitewater had given up on it.
func removedLate(h *history.History, node history.NodeID, other history.Status) bool {
	abandoned := slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return slices.Contains(f.Abandoned, node) })
	return abandoned && len(other.Members) > 0 && !slices.Contains(other.Members, node)
}

// servedWithoutLeader reports whether the members never say which one leads, and those that answer have served the final reads.
func servedWithoutLeader(h *history.History) bool {
	if h.Meta.Client == "" || slices.ContainsFunc(h.Statuses, func(s history.Status) bool { return s.Leader != "" || s.Term > 0 }) {
		return false
	}
	gaveUp := func(s history.Status) bool {
		return s.Up && s.Unserved != "" && s.At >= h.Meta.FinalStart+h.Meta.RecoveryTime()
	}
	return !slices.ContainsFunc(h.Statuses, gaveUp)
}

// always reports whether a member has enough statuses, and all of them are like that.
func (last statuses) always(node history.NodeID, is func(history.Status) bool) bool {
	return len(last[node]) >= stuckStatuses && !slices.ContainsFunc(last[node], func(s history.Status) bool { return !is(s) })
}

// checkService judges members that have caught up, and still serve no reads. A client program isn't suspected if it passes on a refusal.
func checkService(f *check.Findings) {
	h := f.History
	unserved := statuses{}
	for _, s := range h.Statuses {
		if s.Unserved != "" {
			unserved[s.Node] = append(unserved[s.Node], s)
		}
	}
	maps.DeleteFunc(unserved, func(_ history.NodeID, tries []history.Status) bool {
		return tries[len(tries)-1].At < h.Meta.FinalStart+h.Meta.RecoveryTime() || !tries[len(tries)-1].Up
	})
	for _, node := range slices.Sorted(maps.Keys(unserved)) {
		last := unserved[node][len(unserved[node])-1]
		if last.Unfamiliar() {
			f.Doubt("unfamiliar-answers", "whether %s serves reads isn't known (%s)", node, last.Unserved)
			continue
		}
		s := stuckMember{kind: broken.NoService, what: fmt.Sprintf("%s has caught up, but serves no reads (%s)", node, last.Unserved), node: node}
		if last.Applied == 0 && last.Revision == 0 { // nothing shows how far it is
			s.what = fmt.Sprintf("%s is running, but serves no reads (%s)", node, last.Unserved)
		}
		if s.all = 2*len(unserved) >= len(h.Meta.Nodes); s.all && indirect(&h.Meta) && (h.Meta.Front != "" || refusalOf(h, h.Meta.Nodes) == "") {
			s.plea = excuse.ClientOrProxy
		}
		fileStuck(f, s, unserved, last.At)
	}
}

// indirect reports whether requests pass through a program that isn't the store or Whitewater.
func indirect(m *history.Meta) bool { return m.HasClientProgram() || m.Front != "" }

func fileStuck(f *check.Findings, s stuckMember, last statuses, at time.Duration) {
	h, suspects := f.History, []history.NodeID{s.node}
	if s.all {
		suspects = h.Meta.Nodes
	}
	if s.kind != broken.Behind && gapOf(h, history.CoversStatus, suspects...) != "" {
		return // a status that can't be read isn't silence, and names no leader
	}
	if s.when == "" {
		s.since, s.when = h.Meta.Healed, certificate.Ago(at-h.Meta.Healed)+" after all faults were healed"
	}
	refusal := refusalOf(h, suspects)
	found := excuse.UnlessMachineRanOut(h, verdict.OfMember(s.kind, s.node, at).Since(s.since))
	found = pleadDamage(h, found.Unless(s.plea != "", s.plea), suspects...)
	found.Log = h.Stacks(s.node)
	if refusal != "" {
		found.Variant = verdict.Refusing + strconv.Quote(refusal)
	}
	c := f.Fail(found, s.when+", "+s.what, nil).Show(last.table(h, s.node)).During(h, s.since, at)
	c.Show(check.LinesTable("the goroutines of "+string(s.node)+", whose log ends with their full stack traces", found.Log[:min(len(found.Log), verdict.TableRows)]))
}

// table shows each member's last status, and marks some members.
func (last statuses) table(h *history.History, bad ...history.NodeID) func() verdict.Table {
	return check.LazyTable("the members' last statuses", []string{"member", "at", "process", "leader", "term", "applied"}, func(t *verdict.Table) {
		for _, node := range h.Meta.Nodes {
			if n := len(last[node]); n > 0 {
				s := last[node][n-1]
				t.Add(slices.Contains(bad, node), string(node), h.When(s.At), s.State, string(s.NamedLeader()), reported(s.Term), reported(s.Applied))
			}
		}
	})
}

// reported writes a number of a status, in which 0 stands for none.
func reported(n uint64) string {
	if n == 0 {
		return "–"
	}
	return strconv.FormatUint(n, 10)
}
