package figures

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// counts is a run that claims all its metrics. A negative value stands for a lower bound.
type counts map[string]float64

func (c counts) MetricNames() []string    { return slices.Sorted(maps.Keys(c)) }
func (c counts) ClaimedMetrics() []string { return c.MetricNames() }
func (c counts) Measure(name string) (units.Quantity, bool) {
	value, ok := c[name]
	return units.Quantity{Unit: units.Number, Value: max(value, -value), AtLeast: value < 0}, ok
}

func TestSpread(t *testing.T) {
	for want, runs := range map[string][]Run{
		"[2 1 9]":       {counts{"x": 9}, counts{"x": 1}, counts{"x": 2}},
		"[3 [2/3] 2 4]": {counts{"x": 4}, counts{}, counts{"x": 2}},
		"[2 1 ≥ 9]":     {counts{"x": -9}, counts{"x": 1}, counts{"x": 2}},
		"[≥ 2 ≥ 1 ≥ 9]": {counts{"x": 9}, counts{"x": -1}, counts{"x": 2}},
		"[7 7 7]":       {counts{"x": 7}},
		"[– – –]":       {counts{}},
	} {
		spread := Group{Runs: runs}.Spread("x")
		if got := fmt.Sprint(spread.cells()); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func cell(nodes string, run Run) Cell {
	return Cell{Scenario: "calm", Settings: map[string]string{"nodes": nodes, "rate": "5"}, Run: run}
}

// Interleaved seeds are grouped, and only the axes that vary get a column.
func TestOverview(t *testing.T) {
	table := New(nil, []Cell{cell("3", counts{"x": 10}), cell("5", counts{"x": 7, "y": 1}), cell("3", counts{"x": 20}), cell("7", nil)})
	const want = `
nodes           x  y  z
3      median  15  –  –
       min     10  –  –
       max     20  –  –
5               7  1  –
`
	if got := table.Overview([]string{"x", "y", "z"}).Text(80); got != want || !slices.Equal(table.FixedAxes, []string{"rate"}) || table.Fixed != "rate=5" {
		t.Error(table.Fixed, got)
	}
}
