package health

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// doubtOutside files a doubt, and reports that it did, if a fault of a disk had no effect on a member that keeps its files elsewhere.
func doubtOutside(f *check.Findings, fault *history.Fault) bool {
	all := f.History.Evidence
	i := slices.IndexFunc(all, func(e history.Evidence) bool { return e.Outside != "" && slices.Contains(fault.Nodes, e.Node) })
	if i < 0 || fault.TookEffect || !fault.MayDo(history.CutsPower, history.SlowsDisk, history.StallsDisk, history.BreaksDisk) {
		return false
	}
	f.Doubt("files-outside-data", "fault %s on %s had no effect, because disk faults only reach the files in {data}; on %s, %s",
		fault.Name, verdict.NodeList(fault.Nodes), all[i].Node, all[i].Outside)
	return true
}
