package generate

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestPowerCutsAreGivenUpIfTheyAreNeverJudged(t *testing.T) {
	sp := &Space{PowerCuts: true, learned: &Learned{}}
	s := &draft{}
	for range 2 {
		if !sp.canCutPower(s) {
			t.Error("they were given up too soon")
		}
		sp.learned.follow(&Run{Result: campaign.Result{Summary: &reports.Summary{Checks: []checker.Result{{Checker: "power-cuts", Verdict: checker.Unknown}}}}})
	}
	if sp.canCutPower(s) {
		t.Error("they are still checked")
	}
}

func TestScenariosStartFromTheMeasuredCapacity(t *testing.T) {
	sp := &Space{Base: scenarios.Default(), learned: &Learned{Capacity: 30}}
	sp.Base.Target.Name = "store.yaml"
	var load scenarios.Load
	sp.limitRate(&load)
	if load.MaxRate != 30 || !load.Adaptive {
		t.Errorf("in real time: %+v", load)
	}
	sp.simulated = true
	sp.limitRate(&load)
	if load.MaxRate != 0 || load.Adaptive {
		t.Errorf("in simulated time: %+v", load)
	}
}

func TestLaterRunsCorrectTheCapacity(t *testing.T) {
	for want, run := range map[float64]struct {
		throughput float64
		lowered    bool
	}{50: {38, false}, 40: {20, false}, 32: {20, true}} {
		l := &Learned{Capacity: 40}
		for range 2 { // runs side by side only count once
			l.adjustCapacity(40, run.throughput, run.lowered)
		}
		if l.Capacity != want {
			t.Errorf("got %v/s, want %v/s", l.Capacity, want)
		}
	}
}
