package latency

import (
	"slices"
	"time"
)

// Bin counts the durations above those of the bin before it, up to a limit.
type Bin struct {
	UpTo  time.Duration // 0 = the last bin has no limit
	Count int64
}

// scales are round limits within a power of ten, from fine to coarse.
var scales = [][]time.Duration{{10, 15, 20, 30, 50, 70}, {10, 20, 50}, {10, 30}, {10}}

// Bins divides the durations of answered operations into at most so many bins, which must be two or more.
// The scale is logarithmic, and as fine as it can be while it shows most of the durations. The outer bins take the rest.
func (h *Histogram) Bins(most int) []Bin {
	h = &Histogram{all: h.onlyAnswered()}
	if h.Count() == 0 {
		return nil
	}
	var limits []time.Duration
	for _, scale := range scales {
		limits = limitsBetween(scale, h.Quantile(.05), h.Max())
		if len(limits) <= most || limits[most-2] >= h.Quantile(.95) {
			break
		}
	}
	bins := make([]Bin, min(len(limits), most))
	for i := range bins {
		bins[i].UpTo = limits[i]
	}
	if len(limits) > most {
		bins[most-1].UpTo = 0
	}
	for from, count := range h.all.ForEachBucket {
		at, _ := slices.BinarySearch(limits, time.Duration(from))
		bins[min(at, len(bins)-1)].Count += count
	}
	return bins
}

// limitsBetween returns the limits of a scale, from the first one that low doesn't exceed to the first one that high doesn't.
func limitsBetween(scale []time.Duration, low, high time.Duration) (limits []time.Duration) {
	for unit := time.Microsecond; ; unit *= 10 {
		for _, step := range scale {
			limit := step * unit
			last := limit >= min(high, time.Duration(highest/10))
			if limit >= low || last {
				limits = append(limits, limit)
			}
			if last {
				return limits
			}
		}
	}
}
