package hunt

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// huntFor carries out a real-time hunt in virtual time, and returns how long it took. Nothing interrupts its runs.
func huntFor(t *testing.T, budget time.Duration, found bugs) (h *Hunt, took time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		x, began := newHunting(t), time.Now()
		opts := x.options(1, 0)
		opts.Simulated, opts.Left = false, func() time.Duration { return max(0, budget-time.Since(began)) }
		var err error
		h, err = Open(opts)
		if err != nil {
			t.Fatal(err)
		}
		run := func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
			time.Sleep(nominalLength(job.Scenario))
			return runner(x.store.Root, "3.7.0", found)(ctx, job)
		}
		_, err = campaign.Campaign{Run: run, Budget: budget}.Conduct(t.Context(), h)
		if err != nil {
			t.Fatal(err)
		}
		took = time.Since(began)
	})
	return h, took
}

func TestOnlyRunsThatFitAreStarted(t *testing.T) {
	const budget = 40 * time.Second
	if h, took := huntFor(t, budget, noBugs); took > budget || took < budget/2 {
		t.Errorf("%d runs took %v", h.state.Runs, took)
	}
	if h, _ := huntFor(t, time.Millisecond, noBugs); h.state.Runs != 1 {
		t.Errorf("a hunt without time for any run had %d, want 1", h.state.Runs)
	}
}

func TestAShortHuntGivesItsFirstFindingATest(t *testing.T) {
	const budget = 3 * time.Minute
	h, took := huntFor(t, budget, func(*scenarios.Scenario) []checker.Result { return []checker.Result{failed("durable", "lost", 1)} })
	if f := h.state.Findings[0]; !f.Shrunk || !f.Measured || !regression.Decidable(f.Rate()) || took > budget {
		t.Errorf("after %v: shrunk: %t, measured: %t, %v seeds fail", took, f.Shrunk, f.Measured, f.Rate())
	}
}

func TestARunThatWasCutOffDoesNotCount(t *testing.T) {
	x := newHunting(t)
	h := x.open(1, 0)
	for _, found := range []bugs{noBugs, func(*scenarios.Scenario) []checker.Result { return []checker.Result{failed("durable", "lost", 1)} }} {
		job, _ := h.Next()
		sum, err := runner(x.store.Root, "3.7.0", found)(t.Context(), job)
		if err := h.Record(campaign.Result{Job: job, Summary: sum, Err: err, Interrupted: true}); err != nil {
			t.Fatal(err)
		}
	}
	if o, _ := h.Conclude(0); o.Exit != reports.ExitUnknown || h.state.Runs > 0 {
		t.Errorf("exit code %d\n%s", o.Exit, o.Text)
	}
}
