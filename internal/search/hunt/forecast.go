package hunt

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// fits reports whether a run of an experiment is expected to end within the hunt's time.
func (h *Hunt) fits(s *scenarios.Scenario) bool {
	fits := h.endsBefore(s, 0)
	h.declined = h.declined || !fits
	return fits
}

// fitsSearch is like fits, for runs that must not use a gate's extra time.
func (h *Hunt) fitsSearch(s *scenarios.Scenario) bool { return h.endsBefore(s, h.opts.Overtime) }

// endsBefore reports whether a run is expected to end while some of the hunt's time is still left.
func (h *Hunt) endsBefore(s *scenarios.Scenario, rest time.Duration) bool {
	return h.opts.Left == nil || h.mustRun || h.forecast.of(s, h.opts.Simulated) <= h.opts.Left()-rest
}

// forecast estimates how long a run will take, from the last runs of this call. It may be wrong, so the caller of a hunt still has to
// interrupt runs at the deadline.
type forecast struct {
	ratios []float64 // of each run's duration to its nominal length
}

// forecastRuns is how many runs a forecast is based on.
const forecastRuns = 15

func (f *forecast) add(r campaign.Result) {
	if r.Interrupted || r.Scenario == nil {
		return
	}
	f.ratios = append(f.ratios, float64(r.Took)/float64(nominalLength(r.Scenario)))
	f.ratios = f.ratios[max(0, len(f.ratios)-forecastRuns):]
}

// empty reports whether no run has ended yet.
func (f *forecast) empty() bool { return len(f.ratios) == 0 }

// of returns the estimate for a scenario. It uses the median, because a few runs include a build or wait for a timeout.
func (f *forecast) of(s *scenarios.Scenario, simulated bool) (estimate time.Duration) {
	if !f.empty() {
		median := slices.Sorted(slices.Values(f.ratios))[(len(f.ratios)-1)/2]
		estimate = time.Duration(median * float64(nominalLength(s)))
	}
	if simulated {
		return estimate
	}
	return max(estimate, s.Load.Warmup+s.Load.Duration)
}

// nominalLength is about how long a scenario's cluster is up.
func nominalLength(s *scenarios.Scenario) time.Duration {
	const toStartAndEnd = 5 * time.Second
	return toStartAndEnd + s.Load.Warmup + s.Load.Duration
}
