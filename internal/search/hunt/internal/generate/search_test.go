package generate

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// drawing returns a search that is only asked for scenarios. It has no corpus.
func drawing(t *testing.T, seed uint64, sp *Space) *Search {
	t.Helper()
	h, err := Open(Options{Space: sp, State: &State{}, Simulated: true, Seed: seed, Version: "3.7.3"})
	if err != nil {
		t.Fatal(err)
	}
	h.scenarios.Entries = nil
	return h
}

// draw returns the next scenario that isn't a storm.
func (s *Search) draw() *scenarios.Scenario {
	for {
		job, _ := s.Next()
		if !job.Scenario.Faults.HasStorm() {
			return job.Scenario
		}
	}
}

// drawBlindly returns the nth of a series of scenarios that ignores what is new in them.
func (sp *Space) drawBlindly(seed uint64, n int) *scenarios.Scenario {
	rng := newRandom(seed, "hunt", n)
	if rng.chance(.6) {
		if s := sp.grow(rng, oneOf(rng, builtInTemplates("seeds")...)); s != nil {
			return sp.finish(s)
		}
	}
	return sp.finish(sp.randomDraft(rng))
}

func has(s *scenarios.Scenario, fault string) bool {
	return slices.ContainsFunc(s.Faults.At, func(step scenarios.Step) bool { return step.Do == fault })
}

// At the same cost, a hunt tries more than chance does. It soon has every workload, and needs no other release for that.
func TestAShortHuntIsBroad(t *testing.T) {
	tier.Slow(t, "it draws many scenarios")
	for seed := range uint64(2) {
		h, sp := drawing(t, seed+1, wholeSpace()), wholeSpace()
		tried := func(next func(n int) *scenarios.Scenario) map[string]bool {
			all := map[string]bool{}
			for n, spent := 0, 0.0; spent < 120; n++ {
				s := draftOf(next(n))
				for _, f := range s.features() {
					all[f.Name] = true
				}
				spent += s.cost()
			}
			return all
		}
		chosen, chance := tried(func(int) *scenarios.Scenario { return h.draw() }), tried(func(n int) *scenarios.Scenario { return sp.drawBlindly(seed, n) })
		missing := 0
		for _, w := range Workloads() {
			if !chosen["workload "+w.Name] {
				missing++
			}
		}
		if len(chosen) <= len(chance) || missing > 1 || chosen["downgrade"] || chosen["restore"] {
			t.Errorf("seed %d: the hunt tries %d features, and chance %d; it lacks %d workloads, or needs a build", seed, len(chosen), len(chance), missing)
		}
	}
}

// Every seed gets its turn, however costly it is, and no source crowds out the others.
func TestALongHuntTriesEverything(t *testing.T) {
	tier.Slow(t, "it draws many scenarios")
	const runs = 360
	sp := wholeSpace()
	sp.PowerCuts = true
	h := drawing(t, 1, sp)
	h.state.Activities = trapsWith(20).state.Activities
	for range runs {
		h.draw()
	}
	seeds := 0
	for _, seed := range h.seeds {
		n := h.state.Repeats[seedFeaturePrefix+seed.name].Runs
		seeds += n
		if n == 0 && !seed.isStorm() && seed.name != "upgrade" && seed.name != "forming" { // etcd has no newer release, and no target file
			t.Errorf("the seed %s wasn't tried", seed.name)
		}
		t.Log(seed.name, n)
	}
	for _, source := range []schedule.Feature{randomFeature, mutantFeature, trapFeature} {
		n := h.state.Repeats[source.Name].Runs
		if t.Log(source.Name, n); n < runs/25 || n > runs/3 || seeds < runs/4 {
			t.Errorf("%s: %d of %d runs, and %d from seeds", source.Name, n, runs, seeds)
		}
	}
}

func TestACostlyFaultComesEarlyIfThereIsNoOther(t *testing.T) {
	for _, name := range []string{"downgrade", "restore"} {
		sp := wholeSpace()
		sp.Faults = slices.DeleteFunc(FaultsWithOtherPrograms(), func(f nemesis.Fault) bool { return f.Name != name })
		h, drawn := drawing(t, 1, sp), 0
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

func TestAHuntSteersAwayFromWhatItHas(t *testing.T) {
	tier.Slow(t, "it draws many scenarios")
	for name, buggy := range map[string]func(*scenarios.Scenario) bool{
		"a fault":      func(s *scenarios.Scenario) bool { return has(s, "partition") },
		"an operation": func(s *scenarios.Scenario) bool { return s.Load.Mix["txn-past"] > 0 },
	} {
		var shown [2]int
		for steered := range 2 {
			h := drawing(t, 3, wholeSpace())
			for range 100 {
				if s := h.draw(); buggy(s) {
					shown[steered]++
					h.state.Count(schedule.Repeats{Repeated: steered}, h.pending[s].Features...)
				}
			}
		}
		if shown[1] == 0 || 3*shown[1] > 2*shown[0] {
			t.Errorf("%s: %d scenarios have the known bug, and %d without steering; want some, but far fewer", name, shown[1], shown[0])
		}
	}
}

func TestItsSeedDecidesWhatAHuntDraws(t *testing.T) {
	tier.Slow(t, "it draws many scenarios")
	first, second := drawing(t, 1, wholeSpace()), drawing(t, 1, wholeSpace())
	for n := range 20 {
		if !bytes.Equal(first.draw().YAML(), second.draw().YAML()) {
			t.Fatalf("scenario %d differs", n)
		}
	}
}

// The example has no quota, no other releases, and no way to keep fewer files. It doesn't promise posix, and its messages can't be read.
func TestAStoreGetsEverySeedThatItsTargetFileMakesPossible(t *testing.T) {
	const file = "../../../../../examples/stores/hashicorp-raft/target.yaml"
	store, err := scenarios.LoadTarget(file, harness.Names())
	if err != nil {
		t.Fatal(err)
	}
	store.Supports = []string{"read", "write", "delete", "cas", "watch", "status", "add-member", "remove-member", "transfer-leadership", "maintain:snapshot"}
	sp := &Space{Base: scenarios.Default(), Workloads: fit.Sendable(store, Workloads()), Profile: store.Profile, Unknown: true, PowerCuts: true, simulated: true}
	sp.Base.Target.Name = file
	sp.Faults = slices.DeleteFunc(Faults(), func(f nemesis.Fault) bool {
		return fit.Impossible(store, f.Name, true) != nil || f.Needs(nemesis.Messages, nemesis.Packets)
	})
	var missing []string
	for _, seed := range builtInTemplates("seeds") {
		missing = append(missing, seed.name)
	}
	drafts(sp, 3, func(source string, s *draft) {
		if source != "mutant" && !valid(&s.Scenario) {
			t.Fatalf("a scenario from %s is invalid:\n%s", source, s.Brief())
		}
		missing = slices.DeleteFunc(missing, func(name string) bool { return name == source })
	})
	const want = "after-cleanup-power-loss after-cleanup crowd downgrade during-full-store edges fill-up lost-rename-snapshot lost-rename only-reads-edges restore upgrade"
	if got := strings.Join(missing, " "); got != want {
		t.Errorf("it lacks the seeds %s", got)
	}
}
