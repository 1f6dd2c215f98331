package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// report returns a Markdown table with a row for each mistake, followed by the totals.
func report(results [][]result, limit time.Duration) string {
	var b strings.Builder
	b.WriteString("| mistake | CPU seconds to find it | faults | operations | failure rate | CPU seconds to shrink |\n|---|--:|--:|--:|--:|--:|\n")
	var medians, rates []float64
	hunts, found := 0, 0
	for _, seeds := range results {
		var times []float64
		var cells []string
		for _, r := range seeds {
			hunts++
			if !r.Found {
				times, cells = append(times, math.Inf(1)), append(cells, "–")
				continue
			}
			found++
			times, cells = append(times, r.Seconds), append(cells, fmt.Sprintf("%.1f", r.Seconds))
		}
		medians = append(medians, median(times))
		fmt.Fprintf(&b, "| `%s` | %s | ", seeds[0].Mistake, strings.Join(cells, " · "))
		r := seeds[0].Reproducer
		if r == nil {
			b.WriteString("| | | |\n")
			continue
		}
		rates = append(rates, float64(r.Failures)/float64(max(1, r.Seeds)))
		fmt.Fprintf(&b, "%d | %d | %d of %d | %.0f |\n", r.Faults, r.Operations, r.Failures, r.Seeds, r.ShrinkSeconds)
	}
	usually := slices.DeleteFunc(slices.Clone(medians), func(seconds float64) bool { return math.IsInf(seconds, 1) })
	fmt.Fprintf(&b, "\n%d of %d hunts found their mistake within %v of CPU time. %d of %d mistakes were found by most of their seeds.\n",
		found, hunts, limit, len(usually), len(results))
	fmt.Fprintf(&b, "The median of the mistakes' median times is %.1f CPU seconds.\n", median(medians))
	if len(rates) > 0 {
		fmt.Fprintf(&b, "The median failure rate of %d reproducers is %.0f %%, and the lowest is %.0f %%.\n", len(rates), 100*median(rates), 100*slices.Min(rates))
	}
	return b.String()
}

// median returns the median of at least one value. A miss is infinite, so it can only raise the result.
func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
