package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// judgeChanges reports a change of the members, or of their data's version, that a fault asked for and a healthy cluster didn't carry out.
func judgeChanges(f *check.Findings) {
	h := f.History
	for i := range h.Faults {
		fault := &h.Faults[i]
		asked, stuck := stuckChange(h, fault)
		if !stuck {
			continue
		}
		what := fmt.Sprintf("a membership change for %v", fault.Nodes)
		if fault.Does(history.Migrates) {
			what = "a migration of the members' data"
		}
		why := fmt.Sprintf("%s was first requested at %s, and hadn't completed %s later, although the cluster had a leader",
			what, h.When(asked.from), certificate.Ago(asked.to-asked.from))
		found := excuse.UnlessMachineRanOut(h, verdict.OfMember(broken.StuckChange, "", asked.to).Since(asked.from))
		last := byMember(h.StatusesBetween(asked.from, asked.to))
		f.Fail(found, why, nil).Show(check.LinesTable("the last response", strings.Split(fault.Error, "\n")), last.table(h, fault.Nodes...))
	}
}

// stuckChange reports whether a fault has asked for such a change in vain, and when. Only simulated runs are judged, because a new member
// may just be slow in real time. The store must have promised it.
func stuckChange(h *history.History, fault *history.Fault) (asked period, stuck bool) {
	least, leaving := max(time.Minute, shortestStall(&h.Meta)), fault.Nodes
	asked = period{fault.Start, fault.Active}
	if fault.HealFailed() {
		asked = period{fault.Heal, fault.End}
	}
	if fault.Does(history.Migrates) {
		leaving = nil
	}
	gaveUp := fault.Does(history.Removes, history.Migrates) && fault.Failed(history.TimedOut) && asked.to-asked.from >= least
	if !gaveUp || !h.Meta.Simulated || !h.Meta.Promises(history.TimelyChanges) {
		return asked, false
	}
	alone := !anyDamaged(h, h.Meta.Nodes, fault.End) && undisturbed(h, fault, fault.Start, fault.End)
	return asked, alone && byMember(h.StatusesBetween(asked.to-least, asked.to)).readyToChange(h.Meta.Nodes, leaving)
}

// readyToChange reports whether the members that stay have always had a leader, and one of the targets, if any, has always run. The other targets
// may be waiting for their turn.
func (last statuses) readyToChange(members, targets []history.NodeID) bool {
	leaderless := func(n history.NodeID) bool {
		return !last.always(n, func(s history.Status) bool { return s.Up && s.Leader != "" })
	}
	running := func(n history.NodeID) bool { return last.always(n, runs) }
	staying := without(members, targets)
	return len(staying) > 0 && !slices.ContainsFunc(staying, leaderless) && (len(targets) == 0 || slices.ContainsFunc(targets, running))
}
