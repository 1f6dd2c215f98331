package hunt

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Only the third scenario has a bug, and its run takes an hour. The first call of the hunt is too short for that.
func TestAnOverrunIsPostponedButNotDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		opts := newHunting(t).options(1, 0)
		var seeds []uint64
		for _, call := range []struct {
			budget time.Duration
			want   string
		}{{50 * time.Minute, "1 run didn't finish in time"}, {time.Hour + time.Minute, "Missed watch event"}} {
			h, err := Open(opts)
			if err != nil {
				t.Fatal(err)
			}
			run := func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
				seeds = append(seeds, job.Scenario.Seed)
				length, found := max(10*time.Second, job.Timeout/2), noBugs(job.Scenario)
				if len(seeds) >= 3 && job.Scenario.Seed == seeds[2] {
					length, found = time.Hour, []checker.Result{failed("watch", "unreliable", 1)}
				}
				if len(seeds) < 3 {
					length = time.Second
				}
				if err := sleep.For(ctx, length); err != nil {
					return nil, err
				}
				return runner(opts.Store.Root, "3.7.0", func(*scenarios.Scenario) []checker.Result { return found })(ctx, job)
			}
			o, err := campaign.Campaign{Run: run, Timeout: call.budget}.Conduct(t.Context(), h)
			if err != nil || h.state.Passed <= 2 || !strings.Contains(o.Text, call.want) {
				t.Errorf("within %v, %d runs have passed: %v%s", call.budget, h.state.Passed, err, o.Text)
			}
		}
	})
}

// The second run of a real-time hunt has a bug, and is still under way when the budget ends.
func TestARunThatTheBudgetCutsOffIsNotForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		opts := newHunting(t).options(1, 0)
		opts.Simulated = false
		var seeds []uint64
		run := func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
			seeds = append(seeds, job.Scenario.Seed)
			length, found := nominalLength(job.Scenario), noBugs(job.Scenario)
			if len(seeds) >= 2 && job.Scenario.Seed == seeds[1] {
				length, found = 3*time.Minute, []checker.Result{failed("durable", "lost", 1)}
			}
			if err := sleep.For(ctx, length); err != nil {
				return nil, err
			}
			return runner(opts.Store.Root, "3.7.0", func(*scenarios.Scenario) []checker.Result { return found })(ctx, job)
		}
		for _, call := range []struct {
			budget time.Duration
			exit   int
			want   string
		}{
			{2 * time.Minute, reports.ExitUnknown, "1 run didn't finish in time; continuing the hunt"},
			{10 * time.Minute, reports.ExitViolation, "Lost write"},
		} {
			end := time.Now().Add(call.budget)
			opts.Left = func() time.Duration { return max(0, time.Until(end)) }
			h, err := Open(opts)
			if err != nil {
				t.Fatal(err)
			}
			o, err := campaign.Campaign{Run: run, Timeout: call.budget}.Conduct(t.Context(), h)
			if err != nil || o.Exit != call.exit || !strings.Contains(o.Text, call.want) {
				t.Errorf("within %v: exit code %d, want %d: %v\n%s", call.budget, o.Exit, call.exit, err, o.Text)
			}
		}
	})
}

func TestAnEndlessOverrunBlocksNeitherTheFirstRunNorOtherOverruns(t *testing.T) {
	left := time.Minute
	opts := newHunting(t).options(1, 0)
	opts.Left = func() time.Duration { return left }
	h, err := Open(opts)
	if err != nil {
		t.Fatal(err)
	}
	h.state.Overruns = []overrun{{Scenario: "version: 1\nseed: 11\n", Took: 15}, {Scenario: "version: 1\nseed: 12\n", Took: 15}}
	// repeated returns the seed of the overrun that a continued hunt would repeat, or 0.
	repeated := func() uint64 {
		h.repeating = repetition{}
		if job, ok := h.nextOverrun(); ok {
			return job.Scenario.Seed
		}
		return 0
	}
	if seed := repeated(); seed != 0 {
		t.Errorf("the first run, which no deadline limits, repeats the seed %d", seed)
	}
	h.forecast.add(campaign.Result{Job: campaign.Job{Scenario: scenarios.Default()}, Summary: &reports.Summary{}, Took: time.Second})
	if seeds := []uint64{repeated(), repeated(), repeated()}; !slices.Equal(seeds, []uint64{11, 12, 11}) {
		t.Errorf("continued hunts repeat the seeds %v", seeds)
	}
	left = 20 * time.Second
	if seed := repeated(); seed != 0 {
		t.Errorf("the seed %d is repeated, although it can hardly finish in time", seed)
	}
}

func TestADamagedScenarioIsReportedWhenTheHuntIsRead(t *testing.T) {
	const damaged = "load: ["
	for name, state := range map[string]State{
		"overrun":  {Overruns: []overrun{{Scenario: damaged}}},
		"provoked": {Findings: []*Finding{{Provoked: damaged}}},
	} {
		store := Store{Root: t.TempDir()}
		state.Schema, state.Undecided, state.name = schema, map[string]Undecided{}, name
		if err := jsonfile.Write(campaign.Save, filepath.Join(store.folder(&state), stateFile), &state); err != nil {
			t.Fatal(err)
		}
		if _, err := store.hunts(); err == nil || !strings.Contains(err.Error(), "remove its directory") {
			t.Errorf("%s: got %v, want an error that says how to go on", name, err)
		}
	}
}
