package harness

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Only a workload's usual mix loses what a store's client can't send. What was asked for stays, and is refused.
func TestFitMix(t *testing.T) {
	for _, c := range []struct {
		target, workload string
		mix              map[string]int
		supports         []string
		want             string
	}{
		{"kv.yaml", "register", nil, []string{"read", "write"}, "[cas] [get put]"},
		{"kv.yaml", "register", nil, []string{"read", "write", "cas"}, "[] [get put]"},
		{"kv.yaml", "register", map[string]int{"read": 1, "cas": 1}, []string{"read", "write"}, "[] [get put cas]"},
		{"etcd", "register", nil, []string{"read", "write"}, "[] [get put cas]"},
	} {
		s := scenarios.Default()
		s.Target.Name, s.Load.Workloads, s.Load.Mix = c.target, []string{c.workload}, c.mix
		fitted, left := fitMix(s, c.supports)
		needs, err := Needs(s)
		if got := fmt.Sprint(left, " ", needs); got != c.want || err != nil || left != nil && (fitted.Load.Mix["cas"] > 0 || s.Load.Mix != nil) {
			t.Errorf("%+v: got %s with the mix %v, %v", c, got, fitted.Load.Mix, err)
		}
	}
}

// A store's max-value limits the write before a kill, and a load with larger values is refused.
func TestMaxValue(t *testing.T) {
	s, store := scenarios.Default(), &target.Store{Name: "kv", MaxValue: 100}
	if err := FollowLevel(s, store); err != nil || probingOf(s).lastBytes != 100 {
		t.Errorf("the last write has %d bytes, %v", probingOf(s).lastBytes, err)
	}
	s.Load.Keys.ValSize = 101
	if err := FollowLevel(s, store); err == nil || !strings.Contains(err.Error(), "larger than the max-value of kv") {
		t.Errorf("got %v", err)
	}
}
