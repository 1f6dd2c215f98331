// Package health checks that members keep running and serving.
package health

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/shortage"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Crashes judges that no member broke down by itself: no panic, fatal error or data race in its log, and no end of
// its process that were not requested. A member with a broken disk may end, and so may one whose machine ran out of something.
func Crashes(_ context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f := check.NewFindings("crashes", h, lim)
	if lim.NoEvidence {
		return f.Done(0, "", "the members' logs are not used")
	}
	silent := slices.DeleteFunc(slices.Clone(h.Meta.Nodes), func(node history.NodeID) bool {
		return slices.ContainsFunc(h.Evidence, func(e history.Evidence) bool { return e.Node == node })
	})
	if len(silent) > 0 && len(h.Evidence) > 0 {
		f.Doubt("missing-logs", "no logs were read from %v", silent)
	}
	excused := 0
	for _, e := range h.Evidence {
		byFault := func(at time.Duration) bool {
			return slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return f.Ends(e.Node, at) })
		}
		var crashes []string
		for _, c := range e.Crashes {
			crashes = append(crashes, c.Line)
		}
		for _, c := range e.Crashes {
			switch lacked := shortage.CrashedFor(h, &e, c); {
			case causedByFault(h, &e, c):
				excused++
			case lacked != nil:
				f.Doubt("shortage", "%s", lacked.LackedBy(h, e.Node, c.At))
			case shortage.MissingResource(c.Line) == shortage.Memory: // a fault may have left it with too little
				f.Doubt("shortage", "%s", shortage.Memory.LackedBy(h, e.Node, c.At))
			default:
				f.Fail(verdict.OfMember(c.Class, e.Node, c.At), fmt.Sprintf("%s logged at %s, line %d: %s", e.Node, h.When(c.At), c.No, c.Line), nil).
					Show(check.LinesTable("what "+string(e.Node)+" logged", crashes)).During(h, c.At, c.At)
			}
		}
		for _, x := range e.Exits {
			switch lacked := shortage.RanOutOf(h, e.Node, x.At, x.Tail...); {
			case byFault(x.At) || leftOut(h, e.Node, x):
				excused++
			case lacked != nil:
				f.Doubt("shortage", "%s", lacked.LackedBy(h, e.Node, x.At))
			case x.Status == "signal: killed":
				f.Doubt("killed-from-outside", "%s was killed at %s, but not by Whitewater: the system may have had no memory left", e.Node, h.When(x.At))
			default:
				f.Fail(verdict.OfMember("exit", e.Node, x.At), fmt.Sprintf("%s ended unexpectedly at %s: %s", e.Node, h.When(x.At), x.Status), nil).
					Show(check.LinesTable("the end of the log of "+string(e.Node), x.Tail)).During(h, x.At, x.At)
			}
		}
		for _, note := range e.Notes {
			f.Note("%s: %s", e.Node, note)
		}
	}
	if excused > 0 {
		f.Note("ends and log lines of members that their faults explain: %d", excused)
	}
	logs := fmt.Sprintf("%d members", len(h.Evidence))
	if h.Meta.Front != "" {
		logs = fmt.Sprintf("%d members and their proxies", len(h.Meta.Nodes))
	}
	return f.Done(len(h.Evidence), "no crashes in the logs of "+logs, "no member's log was read")
}

// causedByFault reports whether a fault is the reason for a crash in a member's log. Only wrong data from a disk explains a mistake such as a
// nil pointer.
func causedByFault(h *history.History, e *history.Evidence, c history.LogLine) bool {
	mistake := c.Class == "race" || strings.Contains(c.Line, "runtime error: ")
	// With a wrong date, the line doesn't say when it was logged. The ends of the process are judged by their real times.
	misdated := slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
		return f.Does(history.ShiftsDate, history.ShiftsClock) && slices.Contains(f.Nodes, e.Node)
	})
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
		if mistake && !f.MayDamage(e.Node) {
			return false
		}
		return f.Ends(e.Node, c.At) || misdated && slices.ContainsFunc(e.Exits, func(x history.Exit) bool { return f.Ends(e.Node, x.At) })
	})
}

// leftOut reports whether a member ended without an error after a fault had failed to add it to the cluster again. Removed members do that.
func leftOut(h *history.History, node history.NodeID, x history.Exit) bool {
	return x.Status == "exit status 0" && slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
		return f.Does(history.Replaces) && healFailed(f) && slices.Contains(f.Nodes, node) && x.At >= f.Start
	})
}
