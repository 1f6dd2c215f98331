package plans

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// A run records the traits that an older history of the same load gets from its workloads' names.
func TestTraitsOfLoads(t *testing.T) {
	for name, workloads := range map[string][]string{
		"kv": {"kv"}, "kv+auth": {"kv", "auth"}, "lease-expiry": {"lease-expiry"}, "lease-expiry+lease": {"lease-expiry", "lease"},
	} {
		recorded, older := TraitsOf(scenarios.Load{Workloads: workloads}), history.Meta{Workload: name}
		for trait, want := range map[string]bool{traits.ProvokesRejections: slices.Contains(workloads, "auth"), traits.ExpiringLeases: name == "lease-expiry"} {
			if recorded.Has(trait) != want || older.HasTrait(trait) != want {
				t.Errorf("%s: %s is recorded: %v, derived: %v, want %v", name, trait, recorded.Has(trait), older.HasTrait(trait), want)
			}
		}
	}
}
