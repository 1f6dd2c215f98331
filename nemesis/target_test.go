package nemesis_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
)

func rng(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 7)) }

// The number of nodes for each target and cluster size. -1: an error.
func TestTargetSizes(t *testing.T) {
	for _, tt := range []struct {
		target        nemesis.Target
		of1, of2, of3 int
		of4, of5      int
	}{
		{"leader", 1, 1, 1, 1, 1},
		{"follower", -1, 1, 1, 1, 1},
		{"one", 1, 1, 1, 1, 1},
		{"minority", -1, -1, 1, 1, 2},
		{"majority", 1, 2, 2, 3, 3},
		{"all", 1, 2, 3, 4, 5},
		{"n1", 1, 1, 1, 1, 1},
		{"n3", -1, -1, 1, 1, 1},
	} {
		for i, want := range []int{tt.of1, tt.of2, tt.of3, tt.of4, tt.of5} {
			ids := nodes(i + 1)
			for seed := range uint64(20) {
				got, err := tt.target.Pick(rng(seed), ids, "n1", ids)
				if want < 0 {
					if err == nil {
						t.Errorf("%s of %d: %v; want an error", tt.target, i+1, got)
					}
					continue
				}
				if err != nil || len(got) != want || !slices.IsSorted(got) || len(slices.Compact(slices.Clone(got))) != want {
					t.Errorf("%s of %d: %v, %v; want %d nodes", tt.target, i+1, got, err, want)
				}
			}
		}
	}
}

// Roles are chosen correctly, and only among running nodes.
func TestTargetRoles(t *testing.T) {
	ids := nodes(5)
	up := []history.NodeID{"n1", "n2", "n4", "n5"}
	seen := map[history.NodeID]bool{}
	for seed := range uint64(200) {
		for _, target := range nemesis.Targets {
			got, err := target.Pick(rng(seed), ids, "n2", up)
			if err != nil {
				t.Fatalf("%s: %v", target, err)
			}
			if slices.Contains(got, "n3") {
				t.Fatalf("%s: %v, but n3 is down", target, got)
			}
			if target == "follower" {
				seen[got[0]] = true
			}
		}
	}
	if len(seen) != 3 || seen["n2"] {
		t.Errorf("followers: %v; want n1, n4, n5", seen)
	}
	a, _ := nemesis.Target("minority").Pick(rng(3), ids, "", ids)
	b, _ := nemesis.Target("minority").Pick(rng(3), ids, "", ids)
	if !slices.Equal(a, b) {
		t.Errorf("the same seed picked %v and %v", a, b)
	}
}

func TestTargetErrors(t *testing.T) {
	ids := nodes(3)
	for _, tt := range []struct {
		target nemesis.Target
		leader history.NodeID
		up     []history.NodeID
		of     int
		want   string
	}{
		{"leader", "", ids, 3, "no leader"},
		{"leader", "n1", ids[1:], 3, "no leader"},
		{"follower", "", ids, 3, "no leader"},
		{"minority", "n1", ids[:1], 1, "a cluster of 1 has no minority; at least 3 nodes are needed"},
		{"majority", "n1", ids[:1], 3, "not enough running nodes for target majority: need 2, have 1"},
		{"all", "n1", nil, 3, "not enough running nodes for target all: need 1, have 0"},
		{"n2", "n1", ids[:1], 3, "n2 is not running"},
		{"n9", "n1", ids, 3, "unknown node n9; allowed: n1, n2, n3"},
		{"boss", "n1", ids, 3, `unknown target "boss"; allowed: leader, follower, one, minority, majority, all, proxy, proxies, nodes such as n2, p2, or n1,n3, or site=NAME`},
	} {
		got, err := tt.target.Pick(rng(1), nodes(tt.of), tt.leader, tt.up)
		if err == nil || err.Error() != tt.want {
			t.Errorf("%s: %v, %v; want %q", tt.target, got, err, tt.want)
		}
		if errors.Is(err, nemesis.ErrNoLeader) != (tt.want == "no leader") {
			t.Errorf("%s: is %q worth asking again?", tt.target, err)
		}
	}
}
