package selftest

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// controls are the scenarios that must find a violation on a real cluster.
var controls = []string{"serializable-stale", "lock-set"}

// catalog returns all trials, in their order.
func catalog(opts Options) (all []*trial, err error) {
	for _, name := range controls {
		s, err := opts.Load(name)
		if err != nil {
			return nil, err
		}
		job := campaign.Job{Scenario: s}
		all = append(all, &trial{Schema: schema, Name: name, Kind: control, Doc: s.Doc, Workload: strings.Join(s.Load.Workloads, ","), job: job})
	}
	for _, b := range memkv.Bugs {
		job := campaign.Job{Scenario: scenarioFor(b, opts.Duration), Run: inMemory(opts.Temp)}
		all = append(all, &trial{Schema: schema, Name: b.Name, Kind: bug, Doc: b.Doc, Workload: b.Workload, Expected: b.Caught, job: job})
	}
	for _, m := range generate.Mutations() {
		job := campaign.Job{Run: mutated(m)}
		all = append(all, &trial{Schema: schema, Name: m.Name, Kind: mutation, Doc: m.Doc, Expected: m.Caught, job: job})
	}
	return all, nil
}

// scenarioFor returns the scenario that should show a bug of the in-memory store.
func scenarioFor(b memkv.Bug, length time.Duration) *scenarios.Scenario {
	s := scenarios.Default()
	s.Name, s.Seed = "selftest-"+b.Name, 1
	s.Target.Name, s.Target.Binary = memkv.Driver.Name, b.Name
	s.Load.Workloads, s.Load.Rate = []string{b.Workload}, 100
	s.Load.Duration, s.Load.Warmup = length, 0
	s.Load.Timeout = 3 * time.Second
	s.Faults.Random = []string{"kill", "pause", "partition"}
	if slices.Contains(b.Caught, "recovery") { // these bugs need a follower that was restarted, which random faults don't always leave
		s.Faults.Random, s.Faults.At = nil, []scenarios.Step{{T: length / 3, For: length / 6, Do: "kill", Target: "follower", Provoke: true}}
	}
	return s
}

// inMemory runs jobs on the in-memory store, and keeps nothing of them. A run with a problem of the environment has an error, too.
func inMemory(temp string) campaign.Runner {
	return func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
		recorded, err := harness.Run(ctx, harness.Config{Scenario: job.Scenario, Driver: memkv.Driver, Store: temp})
		if err != nil {
			return nil, err
		}
		defer os.RemoveAll(recorded.Run.Path())
		sum, err := harness.Judge(context.WithoutCancel(ctx), recorded, job.Scenario, harness.KeepNever, reports.Options{})
		if err == nil && recorded.Environment != "" {
			err = errors.New(recorded.Environment)
		}
		return sum, err
	}
}

// mutationTries is how many valid histories are made in search of one that has what a mutation breaks.
const mutationTries = 200

// mutated breaks a valid history and judges it: it is what a broken store would have left behind.
func mutated(m generate.Mutation) campaign.Runner {
	return func(ctx context.Context, _ campaign.Job) (*reports.Summary, error) {
		for n := range mutationTries {
			rng := seed.Seed(n).Stream("mutation", n)
			if h := generate.History(rng, m.Base); m.Apply(h, rng) {
				return &reports.Summary{Checks: checker.Judge(ctx, h, nil, checker.Limits{})}, nil
			}
		}
		return nil, errors.New("no history was found in which this error could be planted")
	}
}
