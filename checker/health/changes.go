package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/excuse"
	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// judgeChanges reports a change of the members, or of their data's version, that a fault asked for and a healthy cluster didn't carry out. Only
// simulated runs are judged, because a new member may just be slow in real time. The store must have promised it.
func judgeChanges(f *check.Findings) {
	h := f.History
	if !h.Meta.Simulated || !h.Meta.Promises(history.TimelyChanges) {
		return
	}
	least := max(time.Minute, shortestStall(&h.Meta))
	for i := range h.Faults {
		fault := &h.Faults[i]
		asked := period{fault.Start, fault.Active}
		if fault.HealFailed() {
			asked = period{fault.Heal, fault.End}
		}
		if !fault.Does(history.Removes, history.Migrates) || !strings.Contains(fault.Error, "deadline exceeded") || asked.to-asked.from < least || !alone(h, fault) {
			continue
		}
		what, leaving := fmt.Sprintf("a change of the members %v", fault.Nodes), fault.Nodes
		if fault.Does(history.Migrates) {
			what, leaving = "a conversion of the members' data", nil
		}
		if last := byMember(h.StatusesBetween(asked.to-least, asked.to)); last.readyToChange(h.Meta.Nodes, leaving) {
			why := fmt.Sprintf("%s was asked for from %s on, and wasn't done %s later, although the cluster had a leader",
				what, h.When(asked.from), certificate.Ago(asked.to-asked.from))
			found := excuse.UnlessMachineRanOut(h, verdict.OfMember("stuck-change", "", asked.to).Since(asked.from))
			f.Fail(found, why, nil).Show(check.LinesTable("the last answer", strings.Split(fault.Error, "\n")), last.table(h, fault.Nodes...))
		}
	}
}

// alone reports whether no other fault can have had an effect during one.
func alone(h *history.History, fault *history.Fault) bool {
	return !anyDamaged(h, h.Meta.Nodes, fault.End) && !slices.ContainsFunc(h.Faults, func(other history.Fault) bool {
		return other.ID != fault.ID && other.Start < fault.End && (other.End > fault.Start || other.MayRemain())
	})
}

// readyToChange reports whether the members that stay have always had a leader, and one of the targets, if any, has always run. The other targets
// may be waiting for their turn.
func (last statuses) readyToChange(members, targets []history.NodeID) bool {
	leaderless := func(n history.NodeID) bool {
		return !last.always(n, func(s history.Status) bool { return s.Up && s.Leader != "" })
	}
	runs := func(n history.NodeID) bool {
		return last.always(n, func(s history.Status) bool { return s.State == "running" })
	}
	staying := without(members, targets)
	return len(staying) > 0 && !slices.ContainsFunc(staying, leaderless) && (len(targets) == 0 || slices.ContainsFunc(targets, runs))
}
