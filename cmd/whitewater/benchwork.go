package main

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// A built-in scenario is simulated for this long, unless flags say otherwise. Counts are steady long before latencies are.
const countedWarmup, countedDuration = time.Second, 3 * time.Second

// prepareCounting has a benchmark count work, if it is simulated. It refuses the flags that are about time. A comparison chooses
// its own number of runs.
func (r *running) prepareCounting(cmd *cobra.Command, rep *repeating, compares bool) error {
	if !r.Simulated {
		return nil
	}
	r.Simulator.Count = true
	if !compares && !cmd.Flags().Changed("repeat") && rep.once() {
		*rep.times = compare.LeastRuns
	}
	return given(cmd, "cannot be used with --simulate, which counts the work of a cluster that it starts, and doesn't measure time", "find-max", "load", "endpoints")
}

// forCounting adapts a scenario to counting. Its seeds are the same in each call, so that runs can be compared in pairs with a baseline.
func (o *overrides) forCounting(s *scenarios.Scenario, builtIn bool) {
	s.Timing.Calm, s.Seed = true, max(s.Seed, 1)
	if !builtIn || len(s.Load.Stages)+len(s.Load.Mixes) > 0 {
		return
	}
	if !o.has("load.warmup") {
		s.Load.Warmup = min(s.Load.Warmup, countedWarmup)
	}
	if !o.has("load.duration") && s.Load.Total == 0 {
		s.Load.Duration = min(s.Load.Duration, countedDuration)
	}
}
