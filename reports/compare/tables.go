package compare

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/search/figures"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/internal/result"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Tables returns the tables of a single run for the cells of a matrix or a repetition, with a column for each setting that varies. runs has
// the run of each cell, or nil.
func Tables(t figures.Table, runs []*summary.Summary) []figures.Grid {
	faults, members := make([]result.Table, len(runs)), make([]result.Table, len(runs))
	var ops []string
	phases := []string{""}
	for i, run := range runs {
		if run == nil {
			continue
		}
		r := result.Brief(run)
		if n := len(r.Faults.Rows); n > 0 && r.Faults.Rows[n-1][1].Text == "" { // a last row without a time stands for all faults
			r.Faults.Rows[n-1][0].Text = fmt.Sprintf("worst of all %d", len(run.Faults))
		}
		faults[i], members[i], ops = r.Faults, r.Members, distinct.Append(ops, run.Latency.Ops...)
		if len(run.Faults) > 0 {
			phases = []string{latency.Quiet, latency.Faulty, latency.Recovery}
		}
	}
	all := []figures.Grid{t.ByMetric(t.Metrics()), operations(t, ops, phases), stack(t, runs, faults, "fault"), stack(t, runs, members, "member")}
	return slices.DeleteFunc(all, func(g figures.Grid) bool { return len(g.Rows) < 2 })
}

// operations has rows for each operation in each phase, and for the workload's own figures. If there are several groups, it only has their
// medians, so that those are next to each other.
func operations(t figures.Table, ops, phases []string) figures.Grid {
	columns := []string{"rate", "errors", "p50", "p90", "p99", "max", "mean"}
	var rows []figures.Row
	add := func(op, phase string) {
		var names []string
		for _, column := range columns {
			names = append(names, strings.TrimSuffix(op+"."+column+"{"+phase+"}", "{}"))
		}
		rows = append(rows, t.Rows(names, len(t.Groups) == 1, op, phase)...)
	}
	for _, op := range ops {
		for _, phase := range phases {
			add(op, phase)
		}
	}
	add("watch.lag", "")
	add("expiry.lag", "")
	return figures.NewGrid(slices.Concat([]string{"operation", "phase"}, t.Axes, []string{""}), columns, rows)
}

// stack joins one table of each cell. Its rows aren't merged with those of other seeds, in which a member may have had another role.
func stack(t figures.Table, runs []*summary.Summary, tables []result.Table, subject string) figures.Grid {
	var columns, extras []string
	for _, table := range tables {
		for _, c := range table.Columns {
			if c.Extra {
				extras = distinct.Append(extras, c.Name)
			} else if !c.Key {
				columns = distinct.Append(columns, c.Name)
			}
		}
	}
	columns = append(columns, extras...)
	var rows []figures.Row
	for _, g := range t.Groups {
		for _, cell := range g.Cells {
			seed := ""
			if len(g.Cells) > 1 {
				seed = fmt.Sprint(runs[cell].Meta.Seed)
			}
			for _, cells := range tables[cell].Rows {
				row := stackedRow(tables[cell].Columns, cells, columns)
				row.Labels = slices.Concat(g.Values(t.Axes), []string{seed, cells[0].Text})
				rows = append(rows, row)
			}
		}
	}
	grid := figures.Worst(slices.Concat(t.Axes, []string{"seed", subject}), columns, rows)
	grid.Extras = extras
	return grid
}

// stackedRow puts the cells of a run's own columns into those of all runs.
func stackedRow(own []result.Column, cells []result.Cell, columns []string) figures.Row {
	row := figures.Row{Figures: slices.Repeat([]string{figures.Missing}, len(columns))}
	for i, c := range own {
		if !c.Key {
			row.Figures[slices.Index(columns, c.Name)] = cells[i].Text
		}
		if c.Name == "recovery" || c.Name == "unavailable" {
			row.Outage, _ = units.Time.Parse(strings.TrimLeft(cells[i].Text, "≥≤ ")) // 0 if it wasn't measured
		}
	}
	return row
}
