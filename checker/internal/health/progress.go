package health

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
)

// The record of a storm's progress check names the members that had to make progress, and has none if the faults allowed none. From its
// Active to its Heal, neither the storm as a whole nor slow links are a reason for these members to stall.

// requiresProgress reports whether a fault is a progress check with a quorum.
func requiresProgress(f *history.Fault) bool {
	return faultnames.IsProgress(f.Name) && len(f.Nodes) > 0
}

// outsideProgressChecks returns the parts of a period in which no progress check required service.
func outsideProgressChecks(h *history.History, p period) (parts []period) {
	for i := range h.Faults {
		if f := &h.Faults[i]; requiresProgress(f) && p.from <= f.Active && f.Heal <= p.to {
			parts, p.from = append(parts, period{p.from, f.Active}), f.Heal
		}
	}
	return append(parts, p)
}

// failedProgressCheck reports whether a fault is a progress check that its quorum didn't pass.
func failedProgressCheck(h *history.History, f *history.Fault) bool {
	return requiresProgress(f) && slices.ContainsFunc(h.Meta.Coverage, func(c *history.Coverage) bool {
		return c != nil && c.Name == history.CoversProgress && c.At == f.Start && c.Blocks()
	})
}

// checkFollowers reports the members of a quorum that got nowhere during a failed progress check, for as long as members get to recover.
func checkFollowers(f *check.Findings) {
	h := f.History
	for i := range h.Faults {
		c := &h.Faults[i]
		if !failedProgressCheck(h, c) || c.Heal-c.Active < h.Meta.RecoveryTime() {
			continue
		}
		during := slices.Clone(h.StatusesBetween(c.Heal-h.Meta.RecoveryTime()*2/3, c.Heal))
		last := byMember(slices.DeleteFunc(during, func(s history.Status) bool { return !slices.Contains(c.Nodes, s.Node) }))
		for _, node := range c.Nodes {
			if s := last.stuck(h, node); s.kind != "" && !s.all { // if nothing works, that is a stall
				s.since = c.Start
				s.when = fmt.Sprintf("although %s have been connected for %s", verdict.NodeList(c.Nodes), certificate.Ago(c.Heal-c.Active))
				fileStuck(f, s, last, c.Heal)
			}
		}
	}
}
