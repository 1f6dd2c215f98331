//go:build unix

package target

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/rejoin"
)

// A removal that a new leader has dropped isn't requested again, which would overwrite what it has left. It only counts as failed once the
// cluster has been healthy for a while.
func TestADroppedRemovalIsAbandoned(t *testing.T) {
	p := &scripted{answer: func(history.NodeID, cluster.Question) (cluster.Reply, error) {
		return cluster.Reply{SaysLeader: true, Leader: "n2", Term: 2, Members: []history.NodeID{"n1", "n2", "n3"}}, nil
	}}
	c, _ := launch(t, withoutProbes(), cluster.Spec{Nodes: 3, Program: p.program(cluster.AskStatus, cluster.AskRemove, cluster.AskAdd)})
	o := c.Upkeep.(operator)
	if err := o.ProposeRemoval(t.Context(), "n1", "n3"); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		healed := time.Now().Add(time.Minute)
		healthy := func() time.Duration { return max(0, time.Since(healed)) }
		outcome, err := o.Rejoin(t.Context(), rejoin.Request{Node: "n3", MayAbandon: true, Healthy: healthy})
		if err != nil || !outcome.Abandoned || healthy() < abandonAfter*o.tempo() {
			t.Errorf("got %+v and %v after the cluster was healthy for %v", outcome, err, healthy())
		}
	})
	if want := []string{"remove-member at n1"}; !slices.Equal(p.log, want) || o.Leaving("n3") {
		t.Errorf("got the requests %q, want %q, and n3 is leaving: %t", p.log, want, o.Leaving("n3"))
	}
}

// n2 and n3 are removed together, and n3 never learns of it. It must be gone before n2 starts without a log, or it could win n2's vote.
func TestOtherRemovedMembersEndBeforeOneIsErased(t *testing.T) {
	all := []history.NodeID{"n1", "n2", "n3"}
	lists := map[history.NodeID][]history.NodeID{"n1": all, "n2": all, "n3": all}
	p := &scripted{answer: func(node history.NodeID, q cluster.Question) (cluster.Reply, error) {
		switch q.F {
		case cluster.AskRemove:
			lists["n1"] = all[:1]
		case cluster.AskAdd:
			lists["n1"] = all[:2]
		}
		return cluster.Reply{SaysLeader: true, Leader: "n1", Term: 2, Members: lists[node]}, nil
	}}
	c, _ := launch(t, withoutProbes(), cluster.Spec{Nodes: 3, Program: p.program(cluster.AskStatus, cluster.AskRemove, cluster.AskAdd)})
	o := c.Upkeep.(operator)
	for _, node := range all[1:] {
		if err := o.ProposeRemoval(t.Context(), "n1", node); err != nil {
			t.Fatal(err)
		}
	}
	outcome, err := o.Rejoin(t.Context(), rejoin.Request{Node: "n2", MayAbandon: true})
	if state := c.Process.State("n3"); err != nil || outcome.Abandoned || state == "running" {
		t.Errorf("got %+v and %v, and n3 is %s", outcome, err, state)
	}
}
