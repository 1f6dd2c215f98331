package nemesis

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

func TestListsOfRoles(t *testing.T) {
	nodes := []history.NodeID{"n1", "n2", "n3", "n4", "n5"}
	rng := rand.New(rand.NewPCG(1, 2))
	for range 20 {
		for target, withLeader := range map[Target]bool{"leader,follower": true, "follower,leader": true, "follower,follower": false} {
			picked, err := target.Pick(rng, nodes, "n3", nodes)
			if err != nil || len(picked) != 2 || picked[0] == picked[1] || slices.Contains(picked, "n3") != withLeader {
				t.Fatalf("%s: %v, %v", target, picked, err)
			}
		}
	}
	for _, target := range []Target{"leader,leader", "leader,n1", "follower,follower,follower"} {
		if picked, err := target.Pick(rng, nodes[:3], "n3", nodes[:3]); err == nil {
			t.Errorf("%s: %v", target, picked)
		}
	}
}
