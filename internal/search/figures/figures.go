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

// HeldShare is how much of a planned rate must be answered for it to count as held. --find-max adds that claim to each of its runs.
const HeldShare = .97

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
	Axes   []string // those in which the groups differ, which may include scenarioAxis
	Groups []Group
	// FixedAxes are those on which all groups have the same value, and Fixed names these settings: "load.rate=0 load.duration=6s".
	FixedAxes []string
	Fixed     string

	first Group // has the values of the fixed axes, even if nothing was measured
}

// scenarioAxis is the axis whose values are the names of scenarios.
const scenarioAxis = "scenario"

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
	axes = slices.Concat([]string{scenarioAxis}, axes)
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
	t.Axes = slices.DeleteFunc(slices.Clone(axes), func(axis string) bool { return len(t.Values(axis)) < 2 })
	if len(t.Groups) > 0 {
		t.first = t.Groups[0]
		t.FixedAxes = slices.DeleteFunc(axes[1:], func(axis string) bool { return slices.Contains(t.Axes, axis) || t.first.Value(axis) == "" })
		t.Fixed = t.first.Label(t.FixedAxes)
	}
	t.Groups = slices.DeleteFunc(t.Groups, func(g Group) bool { return len(g.Runs) == 0 })
	for i, g := range t.Groups {
		t.Groups[i].Name = cmp.Or(g.Label(t.Axes), g.Scenario)
	}
	return t
}

// FixedValue returns the value that all groups have on a fixed axis.
func (t Table) FixedValue(axis string) string { return t.first.Value(axis) }

// Values returns the distinct values of an axis, in the order of the groups.
func (t Table) Values(axis string) (values []string) {
	for _, g := range t.Groups {
		values = distinct.Append(values, g.Value(axis))
	}
	return values
}

// Value returns the group's value on an axis, or "" if it doesn't set that field.
func (g Group) Value(axis string) string {
	if axis == scenarioAxis {
		return g.Scenario
	}
	return g.Settings[axis]
}

// Values returns the group's values on some axes, for the columns of a table.
func (g Group) Values(axes []string) (values []string) {
	for _, axis := range axes {
		values = append(values, cmp.Or(g.Value(axis), "not set"))
	}
	return values
}

// Label names the group by its values on some axes.
func (g Group) Label(axes []string) string {
	var words []string
	for _, axis := range axes {
		if value := g.Value(axis); axis == scenarioAxis {
			words = append(words, value)
		} else if value != "" {
			words = append(words, axis+"="+value)
		}
	}
	return strings.Join(words, " ")
}

// wholeRun are the figures that describe a run as a whole.
var wholeRun = []string{
	"all.rate", "all.error_rate", "all.p50", "all.p99", "recovery.max", "failover.max", "catchup.max", "leader_changes",
	"unavailable.max", "write_gap.max", "leader_gap.max", "members.memory.max", "members.cpu_per_op", "work.instructions",
}

// Metrics returns the figures of the whole run that have data, and all claimed ones.
func (t Table) Metrics() []string {
	names := slices.DeleteFunc(slices.Clone(wholeRun), func(name string) bool { return !t.Has(name) })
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
