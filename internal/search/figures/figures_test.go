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

// Interleaved seeds are grouped, only the axes that vary get a column, and so do only the metrics with data.
func TestGrids(t *testing.T) {
	table := New(nil, []Cell{cell("3", counts{"x": 10}), cell("5", counts{"x": 7, "y": 1}), cell("3", counts{"x": 20}), cell("7", nil)})
	metrics := []string{"x", "y", "z"}
	byGroup := NewGrid([]string{"nodes", ""}, metrics, table.Rows(metrics, true))
	const want = `
nodes           x  y
3      median  15  –
       min     10  –
       max     20  –
5               7  1

nodes       3    3    3  5
       median  min  max
x          15   10   20  7
y           –    –    –  1
z           –    –    –  –
`
	if got := byGroup.Text(80) + table.ByMetric(metrics).Text(80); got != want || table.Fixed != "rate=5" {
		t.Error(table.Fixed, got)
	}
	if got := byGroup.Markdown(60); !strings.Contains(got, "| 3 | median | 15 | – |\n\n… and 3 more rows") {
		t.Error(got)
	}
	if got := Legend([]Grid{byGroup}); len(got) != 1 || !strings.HasPrefix(got[0], Missing) {
		t.Error(got)
	}
}

func TestWideTableIsSplit(t *testing.T) {
	run := counts{}
	for i := range 30 {
		run[fmt.Sprint("metric", i)] = 1
	}
	rows := New(nil, []Cell{cell("3", run), cell("5", run)}).Rows(run.MetricNames(), true)
	text := NewGrid([]string{"nodes", ""}, run.MetricNames(), rows).Text(80)
	if strings.Count(text, "metric") != len(run) || IsWider(text, 80) {
		t.Error(text)
	}
}

func TestLongTableKeepsTheLongestOutages(t *testing.T) {
	var rows []Row
	for i := range 200 {
		rows = append(rows, Row{Labels: []string{"kill"}, Figures: []string{fmt.Sprint(i)}, Outage: float64(i)})
	}
	g := Worst([]string{"fault"}, []string{"recovery"}, rows)
	if len(g.Rows) != 1+maxRows || !slices.Equal(g.Rows[1], []string{"kill", "199"}) || !strings.Contains(g.Note, fmt.Sprint(200-maxRows)) {
		t.Errorf("%+v", g)
	}
}
