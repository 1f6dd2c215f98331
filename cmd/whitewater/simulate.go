package main

import (
	"cmp"
	"math"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/store"
)

const simulateFlag = "simulate"

func (r *running) addSimulate(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&r.Simulated, simulateFlag, false, "use deterministic simulation, where a seed always gives the same run; needs Go")
}

// addParallel adds the flag that limits useAllProcessors.
func (r *running) addParallel(cmd *cobra.Command) {
	cmd.Flags().IntVar(&r.maxParallel, "parallel", 0, "maximum number of parallel simulations; 0 = one per CPU")
}

// followStored simulates if a stored run was simulated, unless the flag says otherwise.
func (r *running) followStored(cmd *cobra.Command, run *store.Run) {
	if !cmd.Flags().Changed(simulateFlag) {
		r.Simulated = simulation.Simulated(run)
	}
}

// useAllProcessors has a campaign carry out one simulation on each processor, because they don't disturb each other. Their progress would,
// so only their first lines are shown. If a kind of progress was asked for, they run one after the other.
func (r *running) useAllProcessors(c *campaign.Campaign) {
	if r.Simulated && (r.progress.value == "auto" || r.progress.value == "none" || *r.quiet) {
		c.Parallel = min(runtime.GOMAXPROCS(0), cmp.Or(r.maxParallel, math.MaxInt))
		r.parallel = c.Parallel > 1
	}
}

// checkSimulate refuses the flags that need real time in a simulation, and the reverse.
func (r *running) checkSimulate() error {
	switch {
	case r.maxParallel < 0:
		return usagef("--parallel %d: must not be negative", r.maxParallel)
	case r.maxParallel > 0 && !r.Simulated:
		return usagef("--parallel %d needs --simulate: in real time, parallel runs would disturb each other's measurements", r.maxParallel)
	case !r.Simulated:
	case r.place.Options() != "":
		return usagef("--simulate can't be combined with%s: a simulation runs on this machine", r.place.Options())
	case r.Generators > 1:
		return usagef("--simulate can't be combined with --generators: one process can send any simulated load")
	case *r.metricsAddr != "":
		return usagef("--simulate can't be combined with --metrics-addr: simulated rates and latencies aren't measurements")
	}
	return nil
}
