package main

import (
	"runtime"
	"testing"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/harness/campaign"
)

func TestParallelLimitsSimulations(t *testing.T) {
	cpus := runtime.GOMAXPROCS(0)
	for limit, want := range map[int]int{0: cpus, 1: 1, cpus + 1: cpus} {
		r := addRunning(&cobra.Command{})
		r.Simulated, r.maxParallel = true, limit
		var c campaign.Campaign
		r.useAllProcessors(&c)
		if c.Parallel != want {
			t.Errorf("--parallel %d: %d runs at a time, want %d", limit, c.Parallel, want)
		}
	}
}
