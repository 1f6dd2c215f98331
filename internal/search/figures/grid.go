package figures

import (
	"cmp"
	"fmt"
	"slices"
)

// Row is a row from which a Grid is built.
type Row struct {
	Labels, Figures []string
	Outage          float64 // in seconds; see Worst
}

// Rows returns the medians of some metrics in each group, and if ranges is set, rows for their minimum and maximum. A row's labels are the
// given ones, its values on the axes, and its statistic, which a single run doesn't need.
func (t Table) Rows(metrics []string, ranges bool, labels ...string) (rows []Row) {
	for _, g := range t.Groups {
		statistics := []string{"median", "min", "max"}
		if len(g.Runs) == 1 {
			statistics = []string{""}
		} else if !ranges {
			statistics = statistics[:1]
		}
		for i, statistic := range statistics {
			row := Row{Labels: slices.Concat(labels, g.Values(t.Axes), []string{statistic})}
			for _, name := range metrics {
				row.Figures = append(row.Figures, g.Spread(name).cells()[i])
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// ByMetric returns a grid with a row for each metric, even if no run has measured it. The labels of the groups are above their columns.
func (t Table) ByMetric(metrics []string) Grid {
	if len(metrics) == 0 {
		return Grid{}
	}
	columns, g := t.Rows(metrics, true), Grid{Labels: 1}
	for i, name := range slices.Concat(t.Axes, []string{""}, metrics) {
		row := []string{name}
		for _, column := range columns {
			row = append(row, slices.Concat(column.Labels, column.Figures)[i])
		}
		if slices.Max(row) != "" || len(g.Rows) == 0 { // single runs need no row for the statistic, unless there is no other header
			g.Rows = append(g.Rows, row)
		}
	}
	return g
}

// maxRows limits a table whose length grows with the number of runs.
const maxRows = 36

// Worst is NewGrid for at most maxRows rows. If there are more, it has those with the longest outages.
func Worst(labels, figures []string, rows []Row) Grid {
	if len(rows) <= maxRows {
		return NewGrid(labels, figures, rows)
	}
	slices.SortStableFunc(rows, func(a, b Row) int { return cmp.Compare(b.Outage, a.Outage) })
	g := NewGrid(labels, figures, rows[:maxRows])
	g.Note = fmt.Sprintf("… and %d more with shorter outages; see the reports of the runs", len(rows)-maxRows)
	return g
}

// NewGrid lays out rows below the heads of their labels and figures. It leaves out rows and columns without data, and the leading labels
// that a row shares with the one above it.
func NewGrid(labels, figures []string, rows []Row) Grid {
	hasData := func(cell string) bool { return cell != "" && cell != Missing }
	g := Grid{Rows: [][]string{slices.Concat(labels, figures)}, Labels: len(labels)}
	var above []string
	for _, row := range rows {
		if !slices.ContainsFunc(row.Figures, hasData) {
			continue
		}
		cells := slices.Concat(row.Labels, row.Figures)
		for i := 0; i < len(above)-1 && cells[i] == above[i]; i++ {
			cells[i] = ""
		}
		g.Rows, above = append(g.Rows, cells), row.Labels
	}
	for column := len(g.Rows[0]) - 1; column >= 0; column-- {
		if slices.ContainsFunc(g.Rows[1:], func(row []string) bool { return hasData(row[column]) }) {
			continue
		}
		for i, row := range g.Rows {
			g.Rows[i] = slices.Delete(row, column, column+1)
		}
		if column < len(labels) {
			g.Labels--
		}
	}
	return g
}
