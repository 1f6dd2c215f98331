package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
)

// checkHeals reports faults that couldn't be healed because of the store. Only simulations are judged, because a busy machine can do the same.
func checkHeals(f *check.Findings) {
	h := f.History
	for i := range h.Faults {
		fault := &h.Faults[i]
		// If the fault itself has failed, Whitewater doesn't know the right steps.
		onlyHealing := fault.HealFailed() && !fault.Failed(history.FailedToStrike) && !fault.Failed(history.GotWrongChange)
		if !h.Meta.Simulated || fault.Purpose != "" || !onlyHealing || h.Meta.Lossy || anyDamaged(h, h.Meta.Nodes, fault.End) {
			continue
		}
		if _, stuck := stuckChange(h, fault); stuck || !triedLong(h, fault) && !leftBroken(h, fault) {
			continue
		}
		found := verdict.OfMember(broken.NotHealed, "", fault.End).Since(fault.Start)
		found.Variant = "after the fault " + fault.Name
		reason := strings.Split(fault.HealError(), "\n")
		why := fmt.Sprintf("the fault %s on %s couldn't be healed from %s on, although no other fault was active: %q", fault.Name, verdict.NodeList(fault.Nodes), h.When(fault.Heal), reason[0])
		last := byMember(h.StatusesBetween(fault.Heal, max(fault.End, h.Meta.FinalStart)))
		f.Fail(found, why, nil).Show(check.LinesTable("the last response", reason), last.table(h, fault.Nodes...))
	}
}

// triedLong reports whether the healing went on in vain for as long as members get to recover, while all of them ran undisturbed.
func triedLong(h *history.History, fault *history.Fault) bool {
	from := fault.End - h.Meta.RecoveryTime()
	ended := func(s history.Status) bool { return s.State != "running" }
	return from >= fault.Heal && undisturbed(h, fault, from, fault.End) &&
		(undisturbed(h, fault, fault.Start, fault.End) || !slices.ContainsFunc(h.StatusesBetween(from, fault.End), ended))
}

// leftBroken reports whether the members never recovered from a fault that had the cluster to itself.
func leftBroken(h *history.History, fault *history.Fault) bool {
	m := &h.Meta
	return m.Converged == 0 && m.Healed > 0 && m.FinalStart-m.Healed >= m.RecoveryTime() && undisturbed(h, fault, fault.Start-m.RecoveryTime()/3, m.FinalStart)
}

// undisturbed reports whether no other fault can have had an effect between two moments. A storm only acts through its steps, and
// its overlapping removals wait for each other.
func undisturbed(h *history.History, fault *history.Fault, from, to time.Duration) bool {
	return !slices.ContainsFunc(h.Faults, func(other history.Fault) bool {
		harmless := fault.Storm && (other.Does(history.Storms, history.Removes) || faultnames.EndsEpisode(other.Name))
		return other.ID != fault.ID && !harmless && other.Start < to && (other.End > from || other.MayRemain())
	})
}
