package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/reporting/pick"
	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/internal/search/figures"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Tables returns the tables of a single run for the cells of a matrix or a repetition, with a column for each setting that varies. runs has
// the run of each cell, or nil.
func Tables(t figures.Table, runs []*summary.Summary) []table.Table {
	if len(t.Metrics()) == 0 {
		return nil
	}
	faults, members, errors := make([]table.Table, len(runs)), make([]table.Table, len(runs)), make([]table.Table, len(runs))
	var ops []string
	var ofWorkloads []workloadRow
	phases := []string{""}
	for i, run := range runs {
		if run == nil {
			continue
		}
		r := result.Brief(run)
		faults[i], members[i], errors[i], ops = r.Faults, r.Members, r.Errors, distinct.Append(ops, run.Latency.Ops...)
		for _, w := range run.Latency.Workloads {
			row := workloadRow{w.Name, latency.All}
			if len(w.Ops) == 1 {
				row.op = w.Ops[0]
			}
			ofWorkloads = distinct.Append(ofWorkloads, row)
		}
		if len(run.Faults) > 0 {
			phases = []string{latency.Quiet, latency.Faulty, latency.Recovery}
		}
	}
	whole := t.Overview(t.Metrics())
	whole.Title = "Figures"
	all := []table.Table{whole, operations(t, ops, phases, ofWorkloads), stack(t, runs, faults), stack(t, runs, members), stack(t, runs, errors)}
	all = slices.DeleteFunc(all, func(one table.Table) bool { return len(one.Rows) == 0 })
	last := &all[len(all)-1]
	last.Notes = append(last.Notes, "≥ ≤ = only a bound", "– = not measured, or too few samples", "[n/m] = measured in only n of m runs")
	return all
}

// workloadRow is one of several workloads, with its only kind of operation or else with all.
type workloadRow struct{ workload, op string }

// operations has rows for each operation in each phase and in each workload, and for the workloads' own figures. If there are several groups,
// it only has their medians, so that those are next to each other.
func operations(t figures.Table, ops, phases []string, ofWorkloads []workloadRow) table.Table {
	columns := []string{"rate", "errors", "p50", "p90", "p99", "max", "mean"}
	out := table.Table{Title: "Operations", Columns: slices.Concat(table.Keys("workload", "operation", "phase"), table.Keys(t.Axes...), table.Keys(""), table.Numbers(columns...))}
	add := func(workload, op, phase string) {
		scope := phase
		if workload != "" {
			scope = "workload=" + workload
		} else if len(ofWorkloads) > 0 {
			workload = latency.All
		}
		var names []string
		for _, column := range columns {
			names = append(names, strings.TrimSuffix(op+"."+column+"{"+scope+"}", "{}"))
		}
		for _, row := range t.Rows(names, len(t.Groups) == 1) {
			if slices.ContainsFunc(row[len(row)-len(names):], func(figure string) bool { return figure != table.Missing }) {
				out.Add(append([]string{workload, op, phase}, row...)...)
			}
		}
	}
	for _, op := range ops {
		for _, phase := range phases {
			add("", op, phase)
		}
	}
	for _, row := range ofWorkloads {
		add(row.workload, row.op, "")
	}
	add("", "watch.lag", "")
	add("", "expiry.lag", "")
	return out.WithoutEmptyColumns()
}

// mostRows limits a table whose length grows with the number of runs.
const mostRows = 36

// stack joins one table of each cell. Its rows aren't merged with those of other seeds, in which a member may have had another role. If there
// are too many, it keeps the worst.
func stack(t figures.Table, runs []*summary.Summary, tables []table.Table) table.Table {
	var title string
	var columns []table.Column
	for _, own := range tables {
		title = cmp.Or(title, own.Title)
		next := 0 // a column that the earlier tables lack follows its neighbor
		for _, c := range own.Columns {
			if !slices.Contains(columns, c) {
				columns = slices.Insert(columns, next, c)
			}
			next = slices.Index(columns, c) + 1
		}
	}
	out := table.Table{Title: title, Columns: slices.Concat(table.Keys(t.Axes...), table.Keys("seed"), columns)}
	for _, g := range t.Groups {
		for _, cell := range g.Cells {
			seed := ""
			if len(g.Cells) > 1 {
				seed = fmt.Sprint(runs[cell].Meta.Seed)
			}
			for _, cells := range tables[cell].Rows {
				row := append(table.Cells(append(g.Values(t.Axes), seed)...), make([]table.Cell, len(columns))...)
				for i, c := range tables[cell].Columns {
					row[slices.Index(out.Columns, c)] = cells[i]
				}
				out.Rows = append(out.Rows, row)
			}
		}
	}
	if omitted := len(out.Rows) - mostRows; omitted > 0 {
		out.Rows = pick.Lowest(out.Rows, mostRows, func(i int) float64 { return -out.Rows[i][len(t.Axes)+1].Weight })
		out.Notes = []string{fmt.Sprintf("… and %d more; see the reports of the runs", omitted)}
	}
	return out.Select(func(i int) bool {
		return slices.ContainsFunc(out.Rows, func(row []table.Cell) bool { return row[i].Text != "" && row[i].Text != table.Missing })
	})
}
