package summary_test

import (
	"math"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// In every case, 100 operations per second were sent, and all of them succeeded despite a fault.
func TestClaimsSlightlyAboveTheOfferedRate(t *testing.T) {
	for name, test := range map[string]struct {
		claim    string
		planned  float64
		heldBack bool
		want     claims.Verdict
	}{
		"chance explains the shortfall":     {"sustained >= 104/s", 104, false, claims.Met},
		"held-back load may explain it":     {"sustained >= 104/s", 104, true, claims.Inconclusive},
		"an unknown plan may be that high":  {"rate >= 104/s", math.NaN(), false, claims.Inconclusive},
		"an unknown plan can't be far more": {"rate >= 130/s", math.NaN(), false, claims.Missed},
	} {
		h := example.Run(example.Options{Seed: 1, Rate: 100, Length: 20 * time.Second})
		for i := range h.Ops {
			h.Ops[i].Result.Outcome = history.OK
		}
		start, end := h.Meta.LoadStart+5*time.Second, h.Meta.LoadStart+8*time.Second
		h.Faults = []history.Fault{{
			Name: "pause", Nodes: []history.NodeID{"n3"}, Start: start, Active: start, Heal: end, End: end, TookEffect: true, HeldBack: test.heldBack,
		}}
		claim, err := claims.Parse(test.claim)
		if err != nil {
			t.Fatal(err)
		}
		planned := func(_ string, from, to time.Duration) float64 { return test.planned * (to - from).Seconds() }
		s := summary.Summarise(h, example.Passed(h), summary.Options{Claims: []claims.Claim{claim}, Planned: planned})
		if got := s.Claims[0]; got.Verdict != test.want {
			t.Errorf("%s: %s (%s), want %s", name, got.Verdict, got.Why, test.want)
		}
	}
}
