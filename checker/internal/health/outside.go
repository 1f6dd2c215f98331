package health

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// doubtOutside files a doubt, and reports that it did, if a fault of a disk had no effect on a member that keeps its files elsewhere.
func doubtOutside(f *check.Findings, fault *history.Fault) bool {
	all := f.History.Evidence
	i := slices.IndexFunc(all, func(e history.Evidence) bool { return e.Outside != "" && slices.Contains(fault.Nodes, e.Node) })
	if i < 0 || fault.TookEffect || !isOfDisk(fault) {
		return false
	}
	f.Doubt("files-outside-data", "fault %s on %s had no effect, because disk faults only reach the files in {data}; on %s, %s",
		fault.Name, verdict.NodeList(fault.Nodes), all[i].Node, all[i].Outside)
	return true
}

func isOfDisk(fault *history.Fault) bool {
	return fault.MayDo(history.CutsPower, history.SlowsDisk, history.StallsDisk, history.BreaksDisk)
}

// judgeOutside asks the questions about the members' files. It doubts a disk fault that may have missed a member's data, even if it had an
// effect on other files. Otherwise, it reports a gap for such data, and for any file that a disk fault has missed.
func judgeOutside(f *check.Findings) {
	gap := ""
	for _, e := range f.History.Evidence {
		wasHit := slices.ContainsFunc(f.History.Faults, func(fault history.Fault) bool {
			return fault.TookEffect && isOfDisk(&fault) && slices.Contains(fault.Nodes, e.Node)
		})
		switch {
		case e.Question != "":
			f.Doubt("files-outside-data", "on %s, %s", e.Node, e.Question)
		case e.DataOutside && wasHit:
			f.Doubt("files-outside-data", "disk faults may have missed the data of %s: %s", e.Node, e.Outside)
		case e.DataOutside:
			gap = cmp.Or(gap, fmt.Sprintf("%s writes data outside its volumes: %s", e.Node, e.Outside))
		case e.Outside != "" && wasHit:
			gap = cmp.Or(gap, fmt.Sprintf("disk faults didn't reach all files: on %s, %s", e.Node, e.Outside))
		}
	}
	if gap != "" {
		f.Need("files-outside-data", history.Coverage{Name: "files-on-disk", Needed: 1, Optional: true, Gap: gap})
	}
}
