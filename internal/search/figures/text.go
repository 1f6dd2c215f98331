package figures

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// screenColumns is the width beyond which a table continues in a second one.
const screenColumns = 100

// Text formats the table for a terminal, or returns "" if there are no figures.
func (t Table) Text() string {
	rows, labels, metrics := t.rows()
	if len(metrics) == 0 {
		return ""
	}
	var text strings.Builder
	for from := labels; from < len(rows[0]); {
		to := len(rows[0])
		const leastColumns = 3 // long labels may leave no room at all
		for to > from+leastColumns && isTooWide(columns(rows, labels, from, to)) {
			to--
		}
		text.WriteString("\n" + columns(rows, labels, from, to))
		from = to
	}
	return text.String() + strings.Join(t.Legend(metrics), "\n") + "\n"
}

// columns lays out the leading label columns and a range of the others, which are aligned to the right.
func columns(rows [][]string, labels, from, to int) string {
	var part [][]string
	for _, row := range rows {
		part = append(part, slices.Clone(row[:labels]))
	}
	for column := from; column < to; column++ {
		width := 0
		for _, row := range rows {
			width = max(width, utf8.RuneCountInString(row[column]))
		}
		for i, row := range rows {
			part[i] = append(part[i], fmt.Sprintf("%*s", width, row[column]))
		}
	}
	return layout.Columns(part)
}

func isTooWide(table string) bool {
	header, _, _ := strings.Cut(table, "\n")
	return utf8.RuneCountInString(header) > screenColumns
}

// Markdown formats the table, or returns "" if there are no figures. Rows beyond limitBytes are only counted.
func (t Table) Markdown(limitBytes int) string {
	rows, labels, metrics := t.rows()
	if len(metrics) == 0 {
		return ""
	}
	var text strings.Builder
	for i, row := range rows {
		if text.Len() > limitBytes {
			fmt.Fprintf(&text, "\n… and %s\n", spelling.Count(len(rows)-i, "more row"))
			break
		}
		for _, cell := range row {
			text.WriteString("| " + escape.Markdown(cell) + " ")
		}
		text.WriteString("|\n")
		if i == 0 {
			text.WriteString(strings.Repeat("|---", labels) + strings.Repeat("|--:", len(row)-labels) + "|\n")
		}
	}
	return text.String() + "\n" + escape.Markdown(strings.Join(t.Legend(metrics), " · ")) + "\n\n"
}

// rows returns the header and the rows, the number of leading columns that are labels, and the metrics shown.
func (t Table) rows() (rows [][]string, labels int, metrics []string) {
	if len(t.Axes) > 0 || len(t.Groups) != 1 {
		metrics = t.Metrics()
		rows = t.rowsByGroup(metrics)
		return rows, len(rows[0]) - len(metrics), metrics
	}
	g := t.Groups[0]
	metrics = t.Metrics(g.details()...)
	rows = [][]string{{spelling.Count(len(g.Runs), "run"), "median", "min", "max"}}
	for _, name := range metrics {
		rows = append(rows, append([]string{name}, g.Spread(name).cells()...))
	}
	return rows, 1, metrics
}

// details returns the further metrics for which the table of a single group has room.
func (g Group) details() (names []string) {
	if g.Spread("recovery.max").Measured > 0 {
		names = []string{"recovery.p50", "failover.p50", "reads.availability", "writes.availability"}
	}
	var operations []string
	for _, name := range g.AllMetrics() {
		if op, ok := strings.CutSuffix(name, ".rate"); ok && !slices.Contains([]string{"all", "reads", "writes"}, op) {
			operations = append(operations, op)
		}
	}
	if len(operations) > 1 {
		for _, op := range operations {
			names = append(names, op+".p50", op+".p99")
		}
	}
	return names
}

// rowsByGroup has a column for each axis and each metric. A group of several runs gets three rows: median, minimum, and maximum.
func (t Table) rowsByGroup(metrics []string) [][]string {
	repeated := slices.ContainsFunc(t.Groups, func(g Group) bool { return len(g.Runs) > 1 })
	header := slices.Clone(t.Axes)
	if repeated {
		header = append(header, "")
	}
	rows := [][]string{append(header, metrics...)}
	for _, g := range t.Groups {
		statistics := []string{"1 run"}
		if len(g.Runs) > 1 {
			statistics = []string{fmt.Sprintf("median of %d", len(g.Runs)), "min", "max"}
		}
		for i, statistic := range statistics {
			row := make([]string, len(t.Axes))
			if i == 0 {
				for column, axis := range t.Axes {
					row[column] = g.Value(axis)
				}
			}
			if repeated {
				row = append(row, statistic)
			}
			for _, name := range metrics {
				row = append(row, g.Spread(name).cells()[i])
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// Legend says what the figures cover, and explains the symbols that appear among those of some metrics.
func (t Table) Legend(metrics []string) []string {
	notes := []string{"figures cover the whole load, including any faults, unless they name a phase"}
	for _, g := range t.Groups {
		for _, name := range metrics {
			spread := g.Spread(name)
			if spread.Max.AtLeast {
				notes = distinct.Append(notes, "≥ = a lower bound: an operation got no response, or the end of a recovery wasn't observed")
			}
			if spread.Measured == 0 {
				notes = distinct.Append(notes, missing+" = not measured, or too few samples")
			} else if spread.Measured < spread.Runs {
				notes = distinct.Append(notes, "[n/m] = measured in only n of m runs")
			}
		}
	}
	return notes
}
