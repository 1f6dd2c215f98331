package findmax

import (
	"maps"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestItRaisesTheWorkloadWithoutAFixedRate(t *testing.T) {
	type rates = map[string]units.Rate
	for _, test := range []struct {
		workloads []string
		own, kept rates
	}{
		{[]string{"reads", "puts"}, rates{"puts": 50}, rates{"puts": 50}},
		{[]string{"reads", "puts"}, rates{"reads": 0, "puts": 50}, rates{"puts": 50}},
		{[]string{"reads", "puts", "ranges"}, rates{"ranges": 0, "puts": 50}, rates{"ranges": 0, "puts": 50}},
		{[]string{"reads", "puts", "lock"}, rates{"reads": 0, "puts": 50}, rates{"puts": 50}},
	} {
		s := scenarios.Default()
		s.Load.Workloads, s.Load.OwnRates = test.workloads, test.own
		search, err := New(s)
		if err != nil {
			t.Fatal(err)
		}
		search.knee.Steps, search.knee.Met = []step{{Rate: 500, Met: true}}, 500
		job, _ := search.Next()
		load := job.Scenario.Load
		if load.Rate != 1000 || !maps.Equal(load.OwnRates, test.kept) || !slices.Equal(search.knee.Raised, []string{"reads"}) {
			t.Errorf("%v: it raises %v to %v beside %v", test.own, search.knee.Raised, load.Rate, load.OwnRates)
		}
		// Each open loop must hold its own rate.
		want := []scenarios.Claim{{Expr: "all.rate{workload=puts} >= 48.5/s", HeldRate: true}, {Expr: "all.rate{workload=reads} >= 970/s", HeldRate: true}}
		if !slices.Equal(job.Scenario.Claims, want) {
			t.Errorf("%v: it claims %v", test.own, job.Scenario.Claims)
		}
	}
}
