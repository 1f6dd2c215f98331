package figures

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// Spread is the median and range of one metric over the runs of a group.
type Spread struct {
	Median, Min, Max units.Quantity
	Measured, Runs   int // how many runs have the metric, and how many there are
}

// Spread summarizes a metric over the runs that have it.
func (g Group) Spread(name string) Spread {
	var values []units.Quantity
	for _, run := range g.Runs {
		if value, ok := run.Measure(name); ok {
			values = append(values, value)
		}
	}
	n := len(values)
	if n == 0 {
		return Spread{Runs: len(g.Runs)}
	}
	slices.SortStableFunc(values, func(a, b units.Quantity) int { return cmp.Compare(a.Value, b.Value) })
	// The true value behind a lower bound may overtake any higher value, so all ranks above it are lower bounds, too.
	for i := 1; i < n; i++ {
		values[i].AtLeast = values[i].AtLeast || values[i-1].AtLeast
	}
	for i := n - 2; i >= 0; i-- { // likewise, all ranks below an upper bound are upper bounds
		values[i].AtMost = values[i].AtMost || values[i+1].AtMost
	}
	median := values[n/2]
	median.AtMost = values[(n-1)/2].AtMost
	median.Value = (values[(n-1)/2].Value + median.Value) / 2
	return Spread{Median: median, Min: values[0], Max: values[n-1], Measured: n, Runs: len(g.Runs)}
}

// ShowMedian formats the median. If some runs lack the metric, it adds how many have it: "1.20 s [2/3]".
func (s Spread) ShowMedian() string {
	switch s.Measured {
	case 0:
		return table.Missing
	case s.Runs:
		return s.Median.String()
	}
	return fmt.Sprintf("%s [%d/%d]", s.Median, s.Measured, s.Runs)
}

// cells formats the median, the minimum, and the maximum.
func (s Spread) cells() []string {
	if s.Measured == 0 {
		return []string{table.Missing, table.Missing, table.Missing}
	}
	return []string{s.ShowMedian(), s.Min.String(), s.Max.String()}
}
