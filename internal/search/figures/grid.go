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

// Overview returns a table of some metrics, even of those that no run has measured. Like all tables of a matrix, it has a column for each
// axis. Without any axis, each metric gets a row instead.
func (t Table) Overview(metrics []string) (overview table.Table) {
	rows := t.Rows(metrics, true)
	if len(t.Axes) > 0 {
		overview.Columns = slices.Concat(table.Keys(t.Axes...), table.Keys(""), table.Numbers(metrics...))
		for _, row := range rows {
			overview.Add(row...)
		}
		return overview.WithoutEmptyColumns() // single runs have no statistic
	}
	overview.Columns = table.Keys("")
	for _, row := range rows {
		overview.Columns = append(overview.Columns, table.Numbers(row[0])...)
	}
	for i, name := range metrics {
		texts := []string{name}
		for _, row := range rows {
			texts = append(texts, row[1+i])
		}
		overview.Add(texts...)
	}
	return overview
}
