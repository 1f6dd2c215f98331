package result

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// withWorkloads adds a first column to the table of operations if the load has several workloads. The rows of an operation that only one of
// them sends are labeled with it, and the figures that those rows don't show get rows of their own.
func (b *builder) withWorkloads(t table.Table) table.Table {
	if len(b.Latency.Workloads) == 0 {
		return t
	}
	t.Columns = append(table.Keys("workload"), t.Columns...)
	labeled := map[[2]string]bool{} // by workload and operation
	for i, row := range t.Rows {
		sender := b.onlySender(row[0].Text)
		labeled[[2]string{sender, row[0].Text}] = true
		t.Rows[i] = append(table.Cells(verdict.ClipLine(cmp.Or(sender, latency.All), 40)), row...)
	}
	for _, w := range b.Latency.Workloads {
		for _, op := range b.rowsOf(w) {
			figures := b.figures(op+".", "{workload="+w.Name+"}", b.speedColumns())
			if hasFigure(figures) && !labeled[[2]string{w.Name, op}] {
				t.Rows = append(t.Rows, append(table.Cells(verdict.ClipLine(w.Name, 40), op, b.phaseLabel(latency.All)), figures...))
			}
		}
	}
	return t
}

// onlySender returns the workload that has sent all operations of a kind, or "".
func (b *builder) onlySender(op string) (name string) {
	for _, w := range b.Latency.Workloads {
		switch {
		case !slices.Contains(w.Ops, op):
		case name != "":
			return ""
		default:
			name = w.Name
		}
	}
	return name
}

// rowsOf returns the operations of a workload that need a row.
func (b *builder) rowsOf(w latency.Workload) []string {
	switch {
	case len(w.Ops) == 1:
		return w.Ops
	case b.full:
		return append(slices.Clip(w.Ops), latency.All)
	}
	return []string{latency.All}
}
