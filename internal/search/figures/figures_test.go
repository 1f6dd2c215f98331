package figures

import (
	"fmt"
	"maps"
	"slices"
	"strings"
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
		"2 (1 – 9)":       {counts{"x": 9}, counts{"x": 1}, counts{"x": 2}},
		"3 [2/3] (2 – 4)": {counts{"x": 4}, counts{}, counts{"x": 2}},
		"2 (1 – ≥ 9)":     {counts{"x": -9}, counts{"x": 1}, counts{"x": 2}},
		"≥ 2 (≥ 1 – ≥ 9)": {counts{"x": 9}, counts{"x": -1}, counts{"x": 2}},
		"7 ()":            {counts{"x": 7}},
		"– ()":            {counts{}},
	} {
		spread := Group{Runs: runs}.Spread("x")
		if got := fmt.Sprintf("%s (%s)", spread.ShowMedian(), spread.ShowRange()); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func cell(nodes string, run Run) Cell {
	return Cell{"calm", map[string]string{"nodes": nodes, "rate": "5"}, run}
}

// Interleaved seeds are grouped, and only the axes that vary are shown.
func TestText(t *testing.T) {
	table := New(nil, []Cell{cell("3", counts{"x": 10}), cell("5", counts{"x": 7, "y": 1}), cell("3", counts{"x": 20}), cell("7", nil)})
	want := `
nodes                x  y
3      median of 2  15  –
       min          10  –
       max          20  –
5      1 run         7  1
figures cover the whole load, including any faults, unless they name a phase
– = not measured, or too few samples
`
	if got := table.Text(); got != want {
		t.Error(got)
	}
	if got := table.Markdown(60); !strings.Contains(got, "| 3 | median of 2 | 15 | – |\n\n… and 3 more rows") {
		t.Error(got)
	}
	if got := New(nil, []Cell{cell("3", nil)}).Text(); got != "" {
		t.Errorf("without a run: %s", got)
	}
}

func TestWideTableIsSplit(t *testing.T) {
	run := counts{}
	for i := range 30 {
		run[fmt.Sprint("metric", i)] = 1
	}
	text := New(nil, []Cell{cell("3", run), cell("5", run)}).Text()
	if strings.Count(text, "metric") != len(run) || slices.ContainsFunc(strings.Split(text, "\n"), isTooWide) {
		t.Error(text)
	}
}
