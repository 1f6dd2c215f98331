package hunt

import (
	"bytes"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// huntAfter returns a hunt in etcd that has had some runs.
func huntAfter(seed uint64, runs int) *Hunt {
	return &Hunt{state: &State{Seed: seed, Runs: runs, Version: "3.7.3"}, search: search{space: wholeSpace(), tried: map[string]int{}}}
}

// At the same cost, a hunt's first scenarios try more than its later ones do. They have every workload, and need no other release.
func TestTheOpeningIsBroad(t *testing.T) {
	for seed := range uint64(5) {
		var parts [2]map[string]float64
		missing := map[string]bool{}
		for _, w := range Workloads() {
			missing[w.Name] = true
		}
		for i, h := range []*Hunt{huntAfter(seed, 0), huntAfter(seed, openingRuns)} {
			parts[i] = map[string]float64{}
			for spent := 0.0; spent < 100; {
				s := h.draw()
				spent += min(cost(s), 10) // a release is only compiled once
				if maps.Copy(parts[i], partsOf(s, noLife)); !h.opening() {
					continue
				}
				for _, name := range s.Load.Workloads {
					delete(missing, name)
				}
				if len(s.Target.Upgrades) > 0 {
					t.Errorf("seed %d: scenario %d needs another release", seed, h.state.Begun)
				}
			}
		}
		if len(parts[0]) <= len(parts[1]) || len(missing) > 0 {
			t.Errorf("seed %d: the opening tries %d parts, and chance %d; it lacks the workloads %v", seed, len(parts[0]), len(parts[1]), missing)
		}
	}
}

func TestTheOpeningEndsWithTheCostlyLives(t *testing.T) {
	h, other, rest := huntAfter(1, 0), false, false
	for ; h.opening(); h.state.Runs++ {
		s := h.draw()
		other, rest = other || len(s.Target.Upgrades) > 0, rest || s.Load.Duration > time.Minute
	}
	if !other || !rest {
		t.Errorf("the opening has another release: %t, and minutes without requests: %t", other, rest)
	}
}

func TestACostlyFaultComesEarlyIfThereIsNoOther(t *testing.T) {
	for _, name := range []string{"downgrade", "restore"} {
		h, drawn := huntAfter(1, 0), 0
		h.space.Faults = slices.DeleteFunc(FaultsWithOtherPrograms(), func(f nemesis.Fault) bool { return f.Name != name })
		for range 20 {
			if has(h.draw(), name) {
				drawn++
			}
		}
		if drawn < 5 {
			t.Errorf("only %d of the first 20 scenarios have the fault %s", drawn, name)
		}
	}
}

func TestTheOpeningOnlyCountsWhatRuns(t *testing.T) {
	h := huntAfter(1, 0)
	if s := h.drawBest(h.space, func(*scenarios.Scenario) bool { return false }); s != nil || len(h.tried) > 0 {
		t.Errorf("no candidate is allowed, but got %v, and %d parts count as tried", s, len(h.tried))
	}
}

func TestASeedDecidesTheOpening(t *testing.T) {
	first, second := huntAfter(1, 0), huntAfter(1, 0)
	for n := range 30 {
		if !bytes.Equal(first.draw().YAML(), second.draw().YAML()) {
			t.Fatalf("scenario %d differs", n)
		}
	}
}
