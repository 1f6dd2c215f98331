package plans

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// maxPreloaded is far more keys than a Raft store is meant to hold.
const maxPreloaded = 1<<31 - 1

// Resolve makes every choice that a scenario leaves to its seed. run tells this run's values from any other's.
func Resolve(s *scenarios.Scenario, run string) (Plan, error) {
	schedule, err := scheduleOf(s)
	if err != nil {
		return Plan{}, err
	}
	script, err := nemesis.ParseScript(s.Faults.Script)
	if err != nil {
		return Plan{}, fmt.Errorf("faults.script: %w", err)
	}
	loads, err := loadsOf(s, run)
	if err != nil {
		return Plan{}, err
	}
	plan := Plan{
		Loads: loads, Warmup: s.Load.Warmup, Duration: s.Load.Duration, Overtime: s.Faults.Overtime, Timeout: s.Load.Timeout,
		Schedule: schedule, Script: script, Seed: seed.Seed(s.Seed), Serializable: s.Load.Consistency == "s", Settle: history.TimeToRecover,
		Observe: !s.Target.Direct, Evidence: s.Checker.Evidence, PowerCuts: s.Checker.PowerCuts,
		Random: len(s.Faults.At)+len(s.Faults.Script) == 0,
		Meta: history.Meta{
			Run: run, Scenario: s.Name, Target: s.Target.Name, Seed: s.Seed,
			Consistency: s.Load.Consistency, Level: s.Load.Level, Judge: s.Load.Judge, Rate: MeanRate(s.Load),
			Open: slices.ContainsFunc(loads, IsOpen), Planned: schedule.Faults(), ExistingKeys: fit.ExistingKeys(s), Total: s.Load.Total,
			Unusual: workloads.Unusual(s.Load.Workloads, s.Load.Mix),
		},
	}
	if s.Load.Total > 0 {
		plan.Duration = cmp.Or(plan.Duration, NoTimeLimit)
	}
	plan.choices.ToLeader, plan.choices.Only = s.Load.TargetLeader, onlyRead(s.Load)
	plan.choices.NoProbes, plan.choices.LastWrite, plan.choices.Measured = s.Faults.NoProbes, lastWriteOf(s), isMeasured(s)
	isProgressCheck := func(step scenarios.Step) bool { return faultnames.IsProgress(step.Do) }
	plan.choices.AsksProgress = s.Faults.Storm.Trials || slices.ContainsFunc(s.Faults.At, isProgressCheck)
	plan.choices.NamesRoles = namesRoles(s)
	plan.choices.chooseRates(s)
	plan.choices.Sites, plan.choices.GiveUp = s.Sites, s.Load.GiveUp
	plan.Meta.Workload = strings.Join(s.Load.Workloads, "+")
	plan.Meta.Failover = s.Load.Failover
	DescribeLoads(&plan)
	if len(s.Load.Requests) > 0 {
		if err := plan.list(s.Load.Requests); err != nil {
			return plan, err
		}
	}
	if len(s.Load.Program) > 0 {
		return plan, plan.follow(s)
	}
	return plan, plan.allowCalls(s)
}

// MeanRate is the average planned rate of the measured load.
func MeanRate(l scenarios.Load) (rate float64) {
	if len(l.OwnRates) > 0 {
		loads, _ := pacedLoads(l) // Resolve reports the error
		for _, load := range loads {
			rate += load.meanRate(l.Duration)
		}
		return rate
	}
	if len(l.Stages) == 0 {
		return float64(l.Rate)
	}
	return workloads.Ramp{Rate: float64(l.Rate), Stages: stagesOf(l, 1)}.Due(l.Duration) / l.Duration.Seconds()
}

// stagesOf returns the stages for one of several workloads that share the rate.
func stagesOf(l scenarios.Load, share int) (stages []workloads.Stage) {
	for _, s := range l.Stages {
		stages = append(stages, workloads.Stage{For: s.For, Rate: float64(s.Rate) / float64(share)})
	}
	return stages
}

// loadsOf returns the load of each workload.
func loadsOf(s *scenarios.Scenario, run string) ([]Load, error) {
	loads, err := pacedLoads(s.Load)
	if err != nil {
		return nil, err
	}
	if err := divideTotal(loads, s.Load.Total); err != nil {
		return nil, err
	}
	if err := checkMixes(s.Load, loads); err != nil {
		return nil, err
	}
	for i := range loads {
		l := &loads[i]
		clients, most, err := clientsOf(s, l.Workload.Name)
		if err != nil {
			return nil, err
		}
		l.Clients, l.Conns, l.Poisson = clients, s.Load.Conns, s.Load.Arrival == "poisson"
		l.Params = l.Workload.Defaults(workloads.Params{
			Run: run, Workers: clients, Nodes: s.Target.Nodes, Keys: s.Load.Keys.Live, OpsPerKey: s.Load.Keys.OpsPerKey,
			KeySize: int(s.Load.Keys.KeySize), ValSize: int(s.Load.Keys.ValSize), Mix: l.Workload.PartOf(s.Load.Mix),
			Serializable: s.Load.Consistency == "s", TTL: int64(s.Load.TTL / time.Second), Hold: s.Load.Hold,
			RangeLimit: int64(s.Load.Limit), Sequential: s.Load.Keys.Sequential, KeySpace: s.Load.Keys.KeySpace,
			RWRatio: s.Load.RWRatio, TxnOps: s.Load.TxnOps, Changes: fit.MixChanges(s.Load, l.Workload), Shared: len(loads) > 1,
			CountOnly: s.Load.CountOnly, KeysOnly: s.Load.KeysOnly, Locks: s.Load.Locks,
			Distribution: s.Load.Keys.Distribution, Compressible: s.Load.Keys.Compressible, FirstPage: s.Load.FirstPage,
			TxnReadPercent: s.Load.TxnReadPercent, Watchers: s.Load.Watchers, Streams: s.Load.Streams, Events: s.Load.Events,
		})
		l.MostClients = l.mostClients(most)
		preloads := l.Workload.Setup != nil && l.Workload.Takes("load.keys.key-space") && fit.ExistingKeys(s) == ""
		if preloads && l.Params.KeySpace > maxPreloaded {
			return nil, fmt.Errorf("load.keys.key-space: workload %s writes every key before the load, and %d are too many; at most %d",
				l.Workload.Name, l.Params.KeySpace, maxPreloaded)
		}
	}
	if fit.ExistingKeys(s) != "" {
		return loads, onExistingKeys(loads, s.Load.Keys)
	}
	return loads, nil
}

// checkMixes returns an error unless each operation of a load's mixes is one of some workload.
func checkMixes(l scenarios.Load, loads []Load) error {
	all := workloads.Workload{Name: strings.Join(l.Workloads, " or "), Params: workloads.Params{Mix: map[string]int{}}}
	for _, load := range loads {
		maps.Copy(all.Params.Mix, load.Workload.Params.Mix)
	}
	if len(l.Mixes) > 0 && fit.AnyWorkload(l.Workloads, func(t traits.Workload) bool { return t.Combined }) {
		return errors.New("load.mixes: the mix of the mixed workload can't change; list its parts in load.workload")
	}
	for _, change := range l.Mixes {
		if err := all.CheckMix(change.Mix); err != nil {
			return fmt.Errorf("load.mixes: %w", err)
		}
	}
	return all.CheckMix(l.Mix)
}

// requestOverhead is left for the key and the header of a request whose size the store limits.
const requestOverhead = 1 << 10

// lastWriteOf returns the size of the last write before a kill.
func lastWriteOf(s *scenarios.Scenario) int {
	last := int(cmp.Or(s.Faults.LastWrite, s.Load.Keys.ValSize, scenarios.DefaultLastWrite))
	if limit, err := strconv.Atoi(s.Target.Args["max-request-bytes"]); err == nil && limit > 0 {
		last = min(last, max(1, limit-requestOverhead))
	}
	return last
}
