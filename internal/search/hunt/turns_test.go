package hunt

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Side by side, every kind of fault is tried early, and findings never take most of the places, even if every run has a violation.
func TestFindingsDoNotStarveTheSearch(t *testing.T) {
	const places = 12
	x := newHunting(t)
	opts := x.options(1, 0)
	opts.Space.Faults, opts.Simulated, opts.SideBySide = Faults(), false, true
	h, err := Open(opts)
	if err != nil {
		t.Fatal(err)
	}
	defer h.Conclude(0)
	kinds := []string{"unreliable", "unordered", "duplicate"}
	run := runner(x.store.Root, "3.7.0", func(s *scenarios.Scenario) []checker.Result {
		return []checker.Result{failed("watch", kinds[s.Load.Clients.N%len(kinds)], 1)}
	})
	var running []campaign.Job
	var tried []string
	mostStudies := 0
	for h.state.Begun < 2*len(opts.Space.Faults)+places {
		for len(running) < places {
			job, _ := h.Next()
			running, tried = append(running, job), append(tried, faultsOf(campaign.Result{Job: job})...)
		}
		mostStudies = max(mostStudies, len(h.running))
		if untried := h.search.UntriedFaults(); len(untried) > 0 && mostStudies > 1 {
			t.Fatalf("%d runs go to findings, and %s hasn't been tried", mostStudies, untried[0].Name)
		}
		sum, err := run(t.Context(), running[0])
		if err := h.Record(campaign.Result{Job: running[0], Summary: sum, Err: err}); err != nil {
			t.Fatal(err)
		}
		running = running[1:]
	}
	for _, f := range opts.Space.Faults {
		if !slices.Contains(tried, f.Name) && f.Variety(3) > 0 {
			t.Errorf("no scenario had the fault %s", f.Name)
		}
	}
	if mostStudies == 0 || mostStudies > places/2 {
		t.Errorf("findings had up to %d of %d places", mostStudies, places)
	}
}

// A stall in every run doesn't hide the wrong data that follows it in some. At first, that counts as its consequence.
func TestAFrequentBugHidesNoOther(t *testing.T) {
	for runs, want := range map[int]int{frequentAfter: 1, frequentAfter + 1: 2} {
		x := newHunting(t)
		h := x.open(1, 0)
		run := runner(x.store.Root, "3.7.0", func(*scenarios.Scenario) []checker.Result {
			return []checker.Result{failed("availability", "stall", 1), failed("linearizable", "stale", 2)}
		})
		job, _ := h.Next()
		for range runs {
			sum, err := run(t.Context(), job)
			if err := h.Record(campaign.Result{Job: job, Summary: sum, Err: err}); err != nil {
				t.Fatal(err)
			}
		}
		if got := len(h.state.Findings); got != want {
			t.Errorf("%d findings after %d runs, want %d", got, runs, want)
		}
		h.Conclude(0)
	}
}
