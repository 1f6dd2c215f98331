// Package figures summarizes the metrics of several runs by their median and range.
package figures

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// Run gives access to the metrics of one run, by their names in claims.
type Run interface {
	Measure(name string) (units.Quantity, bool)
	MetricNames() []string
	ClaimedMetrics() []string
}

// Cell is a run with the settings that distinguish it from others.
type Cell struct {
	Scenario string
	Settings map[string]string
	Run      Run // nil = nothing was measured
}

// Table has one group for each combination of a scenario and settings.
type Table struct {
	Axes   []string // those in which the groups differ, which may include ScenarioAxis
	Groups []Group
}

// ScenarioAxis is the axis whose values are the names of scenarios.
const ScenarioAxis = "scenario"

// Group is a set of runs that differ only in their seeds.
type Group struct {
	Name     string // its values on the table's axes: "target.nodes=3"
	Scenario string
	Settings map[string]string
	Runs     []Run
	Cells    []int // for each run, the index of its cell
}

// New groups the cells that have a run, in their order. axes gives the order of the settings in names; other settings follow.
func New(axes []string, cells []Cell) Table {
	var t Table
	axes = slices.Concat([]string{ScenarioAxis}, axes)
	for i, c := range cells {
		at := slices.IndexFunc(t.Groups, func(g Group) bool { return g.Scenario == c.Scenario && maps.Equal(g.Settings, c.Settings) })
		if at < 0 {
			at = len(t.Groups)
			t.Groups = append(t.Groups, Group{Scenario: c.Scenario, Settings: c.Settings})
			axes = distinct.Append(axes, slices.Sorted(maps.Keys(c.Settings))...)
		}
		if g := &t.Groups[at]; c.Run != nil {
			g.Runs, g.Cells = append(g.Runs, c.Run), append(g.Cells, i)
		}
	}
	t.Axes = slices.DeleteFunc(axes, func(axis string) bool { return len(t.Values(axis)) < 2 })
	t.Groups = slices.DeleteFunc(t.Groups, func(g Group) bool { return len(g.Runs) == 0 })
	for i, g := range t.Groups {
		t.Groups[i].Name = cmp.Or(g.Label(t.Axes), g.Scenario)
	}
	return t
}

// Values returns the distinct values of an axis, in the order of the groups.
func (t Table) Values(axis string) (values []string) {
	for _, g := range t.Groups {
		values = distinct.Append(values, g.Value(axis))
	}
	return values
}

// Value returns the group's value on an axis, or "" if it doesn't set that field.
func (g Group) Value(axis string) string {
	if axis == ScenarioAxis {
		return g.Scenario
	}
	return g.Settings[axis]
}

// Label names the group by its values on some axes.
func (g Group) Label(axes []string) string {
	var words []string
	for _, axis := range axes {
		if value := g.Value(axis); axis == ScenarioAxis {
			words = append(words, value)
		} else if value != "" {
			words = append(words, axis+"="+value)
		}
	}
	return strings.Join(words, " ")
}

// mainMetrics are shown whether or not a claim is about them.
var mainMetrics = []string{"all.rate", "all.p50", "all.p99", "all.error_rate", "recovery.max", "failover.max", "catchup.max", "work.instructions"}

// Metrics returns the names to show: the main and extra metrics that some run has, and all claimed ones.
func (t Table) Metrics(extra ...string) (names []string) {
	for _, name := range slices.Concat(mainMetrics, extra) {
		if t.Has(name) {
			names = distinct.Append(names, name)
		}
	}
	for _, g := range t.Groups {
		for _, run := range g.Runs {
			names = distinct.Append(names, run.ClaimedMetrics()...)
		}
	}
	return names
}

// Has reports whether any run has measured a metric.
func (t Table) Has(name string) bool {
	return slices.ContainsFunc(t.Groups, func(g Group) bool { return g.Spread(name).Measured > 0 })
}

// AllMetrics returns every metric that a run of the group has measured or claimed.
func (g Group) AllMetrics() (names []string) {
	for _, run := range g.Runs {
		names = distinct.Append(names, slices.Concat(run.MetricNames(), run.ClaimedMetrics())...)
	}
	return names
}
