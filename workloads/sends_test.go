package workloads_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/workloads"
)

// A workload sends what it says, with every operation of its mix alone and with all together, and says nothing that it
// never sends.
func TestSends(t *testing.T) {
	requests := 200 // of each worker
	if !tier.SlowRuns(t) {
		requests = 15
	}
	draw := func(*rand.Rand, string) string { return "Maintenance.Status" }
	for _, w := range workloads.All {
		seen := map[history.Kind]bool{}
		said := w.Sends(nil)
		mixes := []map[string]int{nil}
		for operation := range w.Params.Mix {
			mixes = append(mixes, map[string]int{operation: 1})
		}
		for _, mix := range mixes {
			allowed := w.Sends(mix)
			for _, op := range together(t, w, workloads.Params{Workers: 6, Nodes: 3, Mix: mix, Draw: draw}, requests, nil).ops {
				if !seen[op.Request.Kind] && !slices.Contains(said, op.Request.Kind) {
					said = append(said, op.Request.Kind) // off by default
				}
				if seen[op.Request.Kind] = true; !slices.Contains(allowed, op.Request.Kind) {
					t.Fatalf("%s with mix %v sends %s, and says only %v", w.Name, mix, op.Request.Kind, allowed)
				}
			}
		}
		for _, kind := range said {
			// Rare requests need the slow tier's numbers. mixed sends what its parts send, some of it too rarely even for those.
			if !seen[kind] && tier.SlowRuns(t) && w.Name != "mixed" {
				t.Errorf("%s says that it sends %s, and never does", w.Name, kind)
			}
		}
	}
}
