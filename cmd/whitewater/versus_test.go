package main

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// A simulated benchmark has six seeds, which begin with 1.
func TestSeedsOfCountedBenchmarks(t *testing.T) {
	tier.Needs(t, "simulations", simulation.Check(scenarios.Default(), nil))
	var seeds []uint64
	var said strings.Builder
	a := app{out: &said, err: &said, getenv: func(string) string { return "" }}
	a.carryOut = func(_ context.Context, _ *running, job campaign.Job) (*reports.Summary, error) {
		seeds = append(seeds, job.Scenario.Seed)
		return reports.Summarise(&history.History{}, nil, reports.Options{}), nil
	}
	execute([]string{"bench", "--simulate", "--progress", "plain", "--store", t.TempDir()}, a)
	if got := fmt.Sprint(seeds); got != "[1 2 3 4 5 6]" {
		t.Errorf("got %.100s\n%.1000s", got, said.String())
	}
}
