package plans

import (
	"time"

	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Expected returns a function that says how many operations of a kind a load is planned to send between two of its times, on average over
// all seeds. An empty kind stands for all. The result is 0 if it isn't known.
func Expected(load scenarios.Load) func(op string, from, to time.Duration) float64 {
	shares := sharesOf(load)
	ramp := workloads.Ramp{Rate: float64(load.Rate), Stages: stagesOf(load, 1)}
	return func(op string, from, to time.Duration) float64 {
		all := ramp.Due(to) - ramp.Due(from)
		if op == "" {
			return all
		}
		return shares[op] * all
	}
}

// sharesOf returns the share of a load's rate that each kind of operation is planned to have, or nil if that changes during the load. An
// operation with several requests counts as its last one.
func sharesOf(load scenarios.Load) map[string]float64 {
	if len(load.Mixes) > 0 {
		return nil
	}
	var open []workloads.Workload
	for _, name := range load.Workloads {
		if w, err := workloads.Find(name); err == nil && !w.Closed {
			open = append(open, w)
		}
	}
	shares := map[string]float64{}
	for _, w := range open {
		weights := w.Defaults(workloads.Params{Mix: w.PartOf(load.Mix)}).Mix
		if len(weights) == 0 {
			weights = map[string]int{"": 1}
		}
		total := 0
		for _, weight := range weights {
			total += weight
		}
		for operation, weight := range weights {
			if kinds := w.Requests[operation]; len(kinds) > 0 {
				shares[kinds[len(kinds)-1].Label()] += float64(weight) / float64(total*len(open))
			}
		}
	}
	return shares
}
