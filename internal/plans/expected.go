package plans

import (
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Forecast says how many operations of a kind are planned between two times of a load, on average over all seeds. An empty kind stands for
// all. The result is never too high, and NaN if it isn't known.
type Forecast = func(op string, from, to time.Duration) float64

// Expected returns the forecast for all open loops of a load together.
func Expected(load scenarios.Load) Forecast { return ExpectedFor(load)("") }

// ExpectedFor returns a function that gives the forecast for one of a load's workloads, or for all if the name is empty.
func ExpectedFor(load scenarios.Load) func(workload string) Forecast {
	loads, _ := pacedLoads(load) // Resolve reports the error
	endsEarly := fit.AnyWorkload(load.Workloads, func(t traits.Workload) bool { return t.EndsEarly })
	oneMayEndEarly := len(load.Workloads) > 1 && (load.Total > 0 || endsEarly)
	return func(workload string) Forecast {
		var parts []Forecast
		for _, l := range loads {
			if IsOpen(l) && !oneMayEndEarly && (workload == "" || workload == l.Workload.Name) {
				parts = append(parts, forecastOf(l, sharesOf(load, l.Workload)))
			}
		}
		return sumOfKnown(parts)
	}
}

func forecastOf(l Load, shares map[string]float64) Forecast {
	ramp := workloads.Ramp{Rate: l.Rate, Stages: l.Stages}
	return func(op string, from, to time.Duration) float64 {
		share, known := shares[op]
		if !known {
			return math.NaN()
		}
		return share * (ramp.Due(to) - ramp.Due(from))
	}
}

func sumOfKnown(parts []Forecast) Forecast {
	return func(op string, from, to time.Duration) float64 {
		sum, known := 0.0, false
		for _, part := range parts {
			if count := part(op, from, to); !math.IsNaN(count) {
				sum, known = sum+count, true
			}
		}
		if !known {
			return math.NaN()
		}
		return sum
	}
}

// sharesOf returns the share of a workload's rate that each kind of operation is planned to have, unless that changes during the load.
func sharesOf(load scenarios.Load, w workloads.Workload) map[string]float64 {
	shares := map[string]float64{"": 1}
	if len(load.Mixes) > 0 {
		return shares
	}
	weights := w.Defaults(workloads.Params{Mix: w.PartOf(load.Mix)}).Mix
	if len(weights) == 0 {
		weights = map[string]int{"": 1}
	}
	total := 0
	for _, weight := range weights {
		total += weight
	}
	for operation, weight := range weights {
		if kind, ok := measuredKind(w, operation); ok {
			shares[kind.Label()] += float64(weight) / float64(total)
		}
	}
	return shares
}

// measuredKind returns the kind under which an operation of a workload's mix is measured, if that doesn't depend on the store's responses.
// In all other workloads, follow-up requests may use up a part of the rate, so the mix doesn't determine any share.
func measuredKind(w workloads.Workload, operation string) (kind history.Kind, ok bool) {
	kinds := w.Requests[operation]
	switch {
	case !w.Traits.FixedShares:
	case w.Traits.Benchmark && len(kinds) > 0: // the earlier requests only prepare the last one
		return kinds[len(kinds)-1], true
	case len(kinds) == 1: // otherwise the responses decide: a cas becomes a read or a write if the client doesn't know the value
		return kinds[0], true
	}
	return 0, false
}
