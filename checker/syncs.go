package checker

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// excuseMissedSyncs takes back violations that may all come from a power loss on a disk that doesn't see every sync. Checks that file their
// findings one by one have already done that.
func excuseMissedSyncs(h *history.History, results []Result, lim Limits) {
	e := excuse.Find(excuse.MissedSyncs)
	for i := range results {
		r := &results[i]
		stands := func(c Counterexample) bool {
			found := c.FindingOf(r.Checker)
			return !e.Covers(h, &found)
		}
		if r.Verdict == Fail && len(r.Counterexample) > 0 && !slices.ContainsFunc(r.Counterexample, stands) {
			excuse.TakeBack(r, e.Name, e.Explain(r.Why), &h.Meta, lim)
		}
	}
}
