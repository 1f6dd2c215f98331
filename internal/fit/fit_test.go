package fit

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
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
		fitted, left := UsualMix(s, c.supports)
		needs, err := needs(s)
		if got := fmt.Sprint(left, " ", needs); got != c.want || err != nil || left != nil && (fitted.Load.Mix["cas"] > 0 || s.Load.Mix != nil) {
			t.Errorf("%+v: got %s with the mix %v, %v", c, got, fitted.Load.Mix, err)
		}
	}
}

// What a client program supports decides which workloads and faults a store has.
func TestAbilities(t *testing.T) {
	for supports, want := range map[string]string{
		"read write":                             "",
		"read write transfer-leadership":         "",
		"read write status transfer-leadership":  "move-leader",
		"read write status remove-member":        "",
		"read write maintain:snapshot":           "defrag kill-defrag",
		"write status remove-member add-member":  "remove",
		"read write delete watch status compact": "watch[compact delete put]",
	} {
		store := &target.Store{Supports: strings.Fields(supports)}
		var got []string
		for _, fault := range []string{"move-leader", "defrag", "kill-defrag", "remove", "compact", "lost-quorum"} {
			if Impossible(store, fault, false) == nil {
				got = append(got, fault)
			}
		}
		for _, w := range Sendable(store, []workloads.Workload{workloads.Watch}) {
			got = append(got, fmt.Sprint(w.Name, slices.Sorted(maps.Keys(w.Params.Mix))))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", supports, got, want)
		}
	}
}
