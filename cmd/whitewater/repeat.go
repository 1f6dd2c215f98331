package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/findmax"
	"github.com/whitewater-kv/whitewater/internal/search/series"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// repeating are the flags that do a run several times.
type repeating struct {
	times     *int
	untilFail *bool
	budget    *time.Duration
	cmd       *cobra.Command
	// Set by replay, not by flags:
	schedule nemesis.Schedule // in place of the scenario's faults
	replays  string           // the run whose violation is expected to show again; "" = none
}

func addRepeating(cmd *cobra.Command) *repeating {
	return &repeating{
		cmd:       cmd,
		times:     cmd.Flags().Int("repeat", 1, "number of runs; the seed goes up by one each time"),
		untilFail: cmd.Flags().Bool("until-fail", false, "stop after the first run that does not pass"),
		budget:    durationFlag(cmd, "budget", 0, "time after which no new run starts; default: no limit"),
	}
}

// repeat carries out a scenario once, or several times with a result for all.
func (a *app) repeat(ctx context.Context, r *running, rep *repeating, s *scenarios.Scenario) error {
	times := *rep.times
	if err := checkRepeat(times); err != nil {
		return err
	}
	job := campaign.Job{Scenario: s, Schedule: rep.schedule}
	if rep.once() {
		return a.follow(ctx, r, &series.Once{Job: job, Replays: rep.replays})
	}
	if !rep.cmd.Flags().Changed("repeat") && times == 1 { // --until-fail or --budget ends it
		times = series.MaxRuns
	}
	all := series.Repeat(job, times)
	all.UntilFail, all.Replays = *rep.untilFail, rep.replays
	return a.series(ctx, r, all, *rep.budget)
}

// once reports whether the flags ask for a single run.
func (rep *repeating) once() bool { return *rep.times == 1 && !*rep.untilFail && *rep.budget == 0 }

func checkRepeat(times int) error {
	if times < 1 || times > series.MaxRuns {
		return usagef("--repeat %d: expected 1 to %d", times, series.MaxRuns)
	}
	return nil
}

// findMax searches for the highest rate at which the scenario's claims are met.
func (a *app) findMax(ctx context.Context, r *running, s *scenarios.Scenario) error {
	search, err := findmax.New(s)
	if err != nil {
		return usage(err)
	}
	return a.follow(ctx, r, search)
}
