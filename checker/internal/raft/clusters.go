package raft

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/history"
)

// eachCluster calls judge for the clusters before, between, and after restores, with f.h set to that part of the history. Their terms
// and log indexes have nothing to do with each other.
func eachCluster(f *check.Findings, judge func(history.Cluster)) {
	whole := f.History
	defer func() { f.History = whole }()
	clusters := whole.Clusters()
	for _, c := range clusters {
		f.History = c.History
		before := len(f.Filed.Counterexample)
		judge(c)
		for i := before; len(clusters) > 1 && i < len(f.Filed.Counterexample); i++ {
			found := &f.Filed.Counterexample[i]
			found.Notes = append(found.Notes, whichCluster(c))
		}
	}
}

// whichCluster says which of several clusters a finding is about.
func whichCluster(c history.Cluster) string {
	if c.Restored() {
		return fmt.Sprintf("this applies to the cluster that was restored at %s", c.When(c.From))
	}
	return fmt.Sprintf("this applies to the cluster before the restore at %s", c.When(c.Until))
}
