package html

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// releaseAxis is the axis whose values are compared in a table of their own.
const releaseAxis = "target.etcd"

// releaseTable compares releases: a row for each release and seed, and three columns for each scenario with its other settings.
type releaseTable struct {
	Scenarios []gridRow // without slots
	Rows      []releaseRow
}

type releaseRow struct {
	Release, Seed string
	Slots         []releaseSlot // as Scenarios
}

// releaseSlot is a run of a release. Without a run, Cell is nil.
type releaseSlot struct {
	Cell        *matrixRow
	Read, Write string // median latencies
}

// releases lays out the cells of an axis target.etcd, oldest release first. It returns nil if the matrix has no such axis.
func (m Matrix) releases(rows []*matrixRow) *releaseTable {
	if !slices.Contains(m.Axes, releaseAxis) {
		return nil
	}
	table := &releaseTable{}
	columns, lines := map[string]int{}, map[string]int{}
	for _, c := range m.Cells { // the columns first, so that every row has all of them
		if key, column := m.combination(c, releaseAxis); !has(columns, key) {
			columns[key] = len(table.Scenarios)
			table.Scenarios = append(table.Scenarios, column)
		}
	}
	for i, c := range m.Cells {
		row := releaseRow{Release: cmp.Or(c.Settings[releaseAxis], "–")}
		if c.Seed != 0 {
			row.Seed = fmt.Sprint(c.Seed)
		}
		line := row.Release + " " + row.Seed
		if !has(lines, line) {
			row.Slots = make([]releaseSlot, len(columns))
			lines[line] = len(table.Rows)
			table.Rows = append(table.Rows, row)
		}
		key, _ := m.combination(c, releaseAxis)
		table.Rows[lines[line]].Slots[columns[key]] = releaseSlot{rows[i], median(c.Run, "read"), median(c.Run, "write")}
	}
	slices.SortStableFunc(table.Rows, func(a, b releaseRow) int {
		return cmp.Or(slices.Compare(numbers(a.Release), numbers(b.Release)), cmp.Compare(a.Release, b.Release), slices.Compare(numbers(a.Seed), numbers(b.Seed)))
	})
	return table
}

func has(index map[string]int, key string) bool { _, ok := index[key]; return ok }

// median is the median latency of an operation without faults, from the planned start; of the whole load if there were always faults.
func median(s *summary.Summary, op string) string {
	if s == nil || s.Latency == nil {
		return ""
	}
	h := s.Latency.Latency(op, s.Typical(op), latency.Due)
	if h.Count() == 0 {
		return ""
	}
	atLeast := map[bool]string{false: "≥ "}[h.Exact(.5)]
	return atLeast + claims.ShowDuration(h.Quantile(.5))
}

// numbers returns the numbers in a version: 3, 5, 12.
func numbers(version string) (all []int) {
	for _, part := range strings.FieldsFunc(version, func(r rune) bool { return r < '0' || r > '9' }) {
		n, _ := strconv.Atoi(part)
		all = append(all, n)
	}
	return all
}
