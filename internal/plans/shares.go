package plans

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// This file divides a load's rate, clients, and total among its workloads.

// pacedLoads returns a load for each workload, with only its rate and its stages. Those without a rate of their own share the scenario's
// evenly, unless their clients wait for locks or leases.
func pacedLoads(l scenarios.Load) ([]Load, error) {
	var loads []Load
	sharing := 0
	for _, name := range l.Workloads {
		w, err := workloads.Find(name)
		if err != nil {
			return nil, err
		}
		rate, own := l.OwnRates[name]
		if w.Closed && rate > 0 {
			return nil, fmt.Errorf("load.rate: %s=%s: that workload has no rate, because its clients wait for locks or leases; allowed: %s=0", name, rate, name)
		}
		loads = append(loads, Load{Workload: w, Rate: float64(rate), OwnRate: own})
		if sharesRate(loads[len(loads)-1]) {
			sharing++
		}
	}
	for i := range loads {
		if sharesRate(loads[i]) {
			loads[i].Rate, loads[i].Stages = float64(l.Rate)/float64(sharing), stagesOf(l, sharing)
		}
	}
	return loads, nil
}

func sharesRate(l Load) bool { return !l.OwnRate && !l.Workload.Closed }

// PacedRates returns the rate of each open loop, before any stage.
func PacedRates(l scenarios.Load) map[string]float64 {
	rates := map[string]float64{}
	loads, _ := pacedLoads(l) // Resolve reports the error
	for _, load := range loads {
		if load.Rate > 0 {
			rates[load.Workload.Name] = load.Rate
		}
	}
	return rates
}

// SharingRate returns the workloads whose rate is set by a load's Rate and Stages.
func SharingRate(l scenarios.Load) (names []string) {
	loads, _ := pacedLoads(l) // Resolve reports the error
	for _, load := range loads {
		if sharesRate(load) {
			names = append(names, load.Workload.Name)
		}
	}
	return names
}

// clientsOf is Load.ClientsOf, unless those are too many.
func clientsOf(s *scenarios.Scenario, workload string) (clients, most int, err error) {
	clients, most = s.Load.ClientsOf(workload, s.Target.Nodes)
	if most > workloads.MaxWorkers {
		return 0, 0, fmt.Errorf("too many clients: %d; at most %d", most, workloads.MaxWorkers)
	}
	return clients, most, nil
}

// divideTotal gives each load its part of a total number of operations. Those with their own rates get parts in proportion to them, so that
// all end together. A workload that ended early would have its throughput measured over the others' time.
func divideTotal(loads []Load, total int) error {
	hasOwnRate := slices.ContainsFunc(loads, func(l Load) bool { return l.OwnRate })
	if total == 0 || !hasOwnRate || !slices.ContainsFunc(loads, IsOpen) {
		for i := range loads {
			loads[i].Total = Share(total, i, len(loads))
		}
		return nil
	}
	if slices.ContainsFunc(loads, func(l Load) bool { return l.Rate == 0 || len(l.Stages) > 0 }) {
		return errors.New("load.total: the workloads would end at different times, because not all have a constant rate above 0; use load.duration instead")
	}
	allRates, rates, given := PeakRate(loads), 0.0, 0
	for i := range loads {
		l := &loads[i]
		rates += l.Rate
		l.Total = int(math.Round(float64(total)*rates/allRates)) - given
		given += l.Total
		if l.Total == 0 {
			return fmt.Errorf("load.total: %d is too few for workload %s to get an operation; at least %.0f", total, l.Workload.Name, math.Ceil(allRates/l.Rate))
		}
	}
	return nil
}
