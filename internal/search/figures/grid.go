package figures

import (
	"slices"

	"github.com/whitewater-kv/whitewater/internal/text/table"
)

// Rows returns the medians of some metrics in each group, and if ranges is set, rows for their minimum and maximum. A row begins with its
// values on the axes, and its statistic, which a single run doesn't need.
func (t Table) Rows(metrics []string, ranges bool) (rows [][]string) {
	for _, g := range t.Groups {
		statistics := []string{"median", "min", "max"}
		if len(g.Runs) == 1 {
			statistics = []string{""}
		} else if !ranges {
			statistics = statistics[:1]
		}
		for i, statistic := range statistics {
			row := append(g.Values(t.Axes), statistic)
			for _, name := range metrics {
				row = append(row, g.Spread(name).cells()[i])
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// ByMetric returns a table with a row for each metric, even if no run has measured it. The labels of the groups are above their columns.
func (t Table) ByMetric(metrics []string) (transposed table.Table) {
	columns := t.Rows(metrics, true)
	for i, name := range slices.Concat(t.Axes, []string{""}, metrics) {
		row := []string{name}
		for _, column := range columns {
			row = append(row, column[i])
		}
		if i == 0 {
			transposed.Columns = append(table.Keys(name), table.Numbers(row[1:]...)...)
		} else if slices.Max(row) != "" { // single runs need no row for the statistic
			transposed.Add(row...)
		}
	}
	return transposed
}
