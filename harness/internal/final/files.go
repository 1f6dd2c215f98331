package final

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// fileEvidence is a part of what is collected from each member after a run.
type fileEvidence struct {
	check, name, what string
	in                func(*history.Evidence) bool
}

var collected = []fileEvidence{
	{"crashes", "logs", "log", func(e *history.Evidence) bool { return !e.LogIncomplete }},
	{"raft", "write-ahead-logs", "write-ahead log", func(e *history.Evidence) bool { return e.WAL != nil }},
	{"hashes", "hashes", "hash", func(e *history.Evidence) bool { return e.Hash != nil }},
}

// accountForFiles records from how many members each part of the evidence was collected. Every store has logs. The other parts are needed
// of etcd, and of any store that has given them for some member.
func accountForFiles(run *live.Run, all []history.Evidence) {
	c := run.Cluster
	if c.Collect == nil && c.CollectParts == nil || c.Process == nil {
		return
	}
	hasAllParts := traits.OfDriver(run.Plan.Meta.Target, c.Driver).Has(traits.EtcdServer)
	for _, part := range collected {
		entry, required := history.Coverage{Check: part.check, Name: part.name, Needed: len(c.Nodes)}, false
		for _, node := range c.Nodes {
			i := slices.IndexFunc(all, func(e history.Evidence) bool { return e.Node == node })
			if i >= 0 && part.in(&all[i]) {
				entry.Got++
				continue
			}
			gap := fmt.Sprintf("the %s of %s couldn't be read", part.what, node)
			if i >= 0 && len(all[i].Notes) > 0 {
				gap += " (" + all[i].Notes[len(all[i].Notes)-1] + ")"
			}
			entry.Gap = cmp.Or(entry.Gap, gap)
			required = required || !slices.ContainsFunc(run.Rec.Faults(), func(f history.Fault) bool { return f.MayDamage(node) })
		}
		entry.Optional = entry.Short() && !required
		if part.check == "crashes" || entry.Got > 0 || hasAllParts {
			run.Rec.AddCoverage(entry)
		}
	}
}

// accountForSyncs keeps a run that tests power losses from passing if a member's disk may have synced more than the member asked for.
func accountForSyncs(run *live.Run) {
	if run.Cluster.Disks == nil {
		return
	}
	for _, node := range run.Cluster.Nodes {
		cutsPower := func(f history.Fault) bool { return f.Does(history.CutsPower) && slices.Contains(f.Nodes, node) }
		matters := run.Plan.PowerCuts || slices.ContainsFunc(run.Rec.Faults(), cutsPower)
		if matters && run.Cluster.Disks.Events(node).UnknownRanges {
			run.Rec.AddCoverage(history.Coverage{Name: "sync-ranges", Node: node, Needed: 1,
				Gap: fmt.Sprintf("Whitewater may not trace %s (kernel.yama.ptrace_scope, or PR_SET_DUMPABLE), "+
					"so it can't see which part of a mapped file is synced; allow that, or use --simulate", node)})
		}
	}
}
