package generate

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/corpus"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// stormsIn draws some jobs of a search. It returns the places of the drawn storms among them, and the share of the cost
// that storms and their mutants have had.
func stormsIn(t *testing.T, h *Search, jobs int) (places []int, share float64) {
	t.Helper()
	for i := range jobs {
		job, ok := h.Next()
		if !ok {
			t.Fatalf("there is no job %d", i)
		}
		if len(job.Scenario.Faults.Storm.Of) > 0 {
			places = append(places, i)
		}
	}
	return places, shareOf(h, schedule.Storms) + shareOf(h, schedule.StormMutants)
}

// shareOf returns the fraction of a search's cost that one kind of generator has had.
func shareOf(h *Search, kind schedule.Share) float64 {
	total := 0.0
	for _, usage := range h.state.Shares {
		total += usage.Cost
	}
	return h.state.Shares[kind].Cost / total
}

func TestStormsGetATenthOfAnotherSearch(t *testing.T) {
	if places, share := stormsIn(t, drawing(t, 1, wholeSpace()), 120); len(places) == 0 || places[0] < 5 || share > .15 {
		t.Errorf("the storms at %v have %.2f of the cost", places, share)
	}
}

func TestAStormOnlyHasTheFaultsOfItsHunt(t *testing.T) {
	for fault, storms := range map[string]bool{"pause": true, "delay": false} {
		sp := wholeSpace()
		sp.Faults = slices.DeleteFunc(sp.Faults, func(f nemesis.Fault) bool { return f.Name != fault })
		h := drawing(t, 1, sp)
		h.scheduler.Goal = schedule.Consensus
		h.state.Shares = map[schedule.Share]schedule.Usage{schedule.Textbook: {Cost: 10}}
		job, _ := h.Next()
		if of := job.Scenario.Faults.Storm.Of; slices.Equal(of, []string{fault}) != storms || len(of) > 1 {
			t.Errorf("a hunt with %s begins with a storm of %v", fault, of)
		}
	}
}

func TestWhichChangesTouchConsensus(t *testing.T) {
	for name, want := range map[string]bool{
		"go.etcd.io/raft/v3/log.go": true, "main.(*node).requestVote": true, "server.go (*Server).ReadIndex": true,
		"mvcc/kvstore.go (*store).Compact": false, "store.go (*store).put selected := keys[i]": false,
	} {
		if got := consensusWords.MatchString(name); got != want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestStormsAndTrialsGetMostOfASearchAboutConsensus(t *testing.T) {
	tier.Slow(t, "it draws many scenarios")
	h := drawing(t, 1, wholeSpace())
	h.scheduler.Goal = schedule.Consensus
	places, share := stormsIn(t, h, 400)
	if len(places) == 0 || places[0] > 9 || share < .4 || share > .55 {
		t.Errorf("the storms at %v have %.2f of the cost", places, share)
	}
	if share := shareOf(h, schedule.Trials); share < .2 || share > .35 {
		t.Errorf("trials have %.2f of the cost", share)
	}
}

// The textbook scenarios come early, each of them once, and one has a follower that misses thousands of writes.
func TestASearchAboutConsensusBeginsWithTheTextbook(t *testing.T) {
	h := drawing(t, 1, ofTargetFile())
	h.scheduler.Goal = schedule.Consensus
	first, _ := h.Next()
	if len(first.Scenario.Faults.Storm.Of) > 0 || h.state.Shares[schedule.Textbook].Runs != 1 {
		t.Errorf("the first scenario is\n%s", first.Scenario.Brief())
	}
	mostMissed := 0.0
	for range 40 {
		job, _ := h.Next()
		if steps := job.Scenario.Faults.At; len(steps) > 0 && steps[0].Storm && steps[0].Target == "follower" {
			for _, stage := range job.Scenario.Load.Stages {
				mostMissed = max(mostMissed, float64(stage.Rate)*min(stage.For, steps[0].For).Seconds())
			}
		}
	}
	for _, scenario := range builtInTemplates("textbook") {
		if runs := h.state.Repeats[scenario.feature().Name].Runs; runs != 1 {
			t.Errorf("%s has had %d runs", scenario.name, runs)
		}
	}
	if mostMissed < 2000 {
		t.Errorf("a follower misses at most %.0f writes", mostMissed)
	}
}

func TestKeptStormsThatAHuntCannotUseDoNotCrowdOutDrawnOnes(t *testing.T) {
	h := drawing(t, 1, wholeSpace())
	kept := h.space.portable(draftOf(newTextbook(h).Propose(newRandom(1, "test", 0))[0].Scenario))
	h.scenarios.Entries = slices.Repeat([]*corpus.Entry{{Name: "kept-storm", Scenario: kept}}, 40)
	h.space.Nodes = 5
	for n := range 5 {
		if len(newStorms(h).Propose(newRandom(1, "test", n))) == 0 {
			t.Errorf("there is no storm %d", n)
		}
	}
}

func TestTextbookScenariosFitTheStore(t *testing.T) {
	h := drawing(t, 1, ofTargetFile())
	h.space.Unknown, h.space.NoDisks, h.space.Election = true, true, 5*time.Second
	for _, scenario := range builtInTemplates("textbook") {
		d := h.space.grow(newRandom(1, "test", 0), scenario)
		needsDisks := harness.ExactSchedule(scenario.first).Needs(nemesis.Disks)
		switch {
		case needsDisks != (d == nil):
			t.Errorf("%s: it needs disks: %v; it was drawn without them: %v", scenario.name, needsDisks, d != nil)
		case d != nil && d.Load.Timeout < h.space.Election:
			t.Errorf("%s: clients give up after %v", scenario.name, d.Load.Timeout)
		}
	}
}

// ofTargetFile returns the whole space for a store with a target file.
func ofTargetFile() *Space {
	sp := wholeSpace()
	sp.Base.Target.Name, sp.Profile, sp.Faults = "target.yaml", (&target.Store{}).Profile, Faults()
	return sp
}

// The first 30 runs take about a CPU minute in a store on a real Raft library.
func TestASearchAboutConsensusVariesEarly(t *testing.T) {
	for seed := range uint64(3) {
		h := drawing(t, seed+1, ofTargetFile())
		h.scheduler.Goal = schedule.Consensus
		seen := map[string]bool{}
		for range 30 {
			job, _ := h.Next()
			s := job.Scenario
			seen[fmt.Sprint(s.Target.Nodes, " members")] = true
			seen[fmt.Sprint("varied settings: ", s.Target.Vary)] = true
			seen[fmt.Sprint("a storm: ", s.Faults.HasStorm())] = true
			for _, step := range harness.ExactSchedule(s) {
				seen[step.Fault] = true
			}
		}
		for _, want := range []string{
			"3 members", "5 members", "varied settings: true", "varied settings: false", "a storm: true", "a storm: false",
			"hold-connection", "reset", "power-loss", "remove", "checkpoint", "burst",
		} {
			if !seen[want] {
				t.Errorf("seed %d: no early run has %s", seed+1, want)
			}
		}
	}
}
