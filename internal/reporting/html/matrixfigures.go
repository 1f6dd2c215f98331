package html

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/search/figures"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// matrixFigures is the part of a matrix's page that shows what was measured.
type matrixFigures struct {
	Plots    *axisPlots // nil = there is nothing to compare
	Curves   []curveChart
	CurveKey chartKey
}

// maxSeries is the number of series that a chart can tell apart by color and dash pattern.
const maxSeries = 8

// chartKey names the series of some charts. The nth has the class seriesClass(n).
type chartKey struct {
	Names []string
	Total int // including the series beyond maxSeries
}

func newChartKey(names []string) chartKey {
	return chartKey{first(names, maxSeries), len(names)}
}

func seriesClass(n int) string { return fmt.Sprintf("series series%d", n) }

// measured returns nil if the matrix has no figures. The cells must still be in the order to which m.Figures refers.
func (m Matrix) measured() *matrixFigures {
	if len(m.Tables) == 0 {
		return nil
	}
	var names []string
	for _, g := range m.Figures.Groups {
		names = append(names, g.Name)
	}
	key := newChartKey(names)
	return &matrixFigures{
		Plots:  plotAlongAxis(m.Figures, m.Figures.Metrics()),
		Curves: m.overlays(m.Figures.Groups[:len(key.Names)]), CurveKey: key,
	}
}

// inParts divides the tables that are too wide for a page. Each part repeats the keys, so the axes never scroll out of sight.
func inParts(tables []table.Table) (parts []table.Table) {
	const maxValues = 8 // columns in a part, beside the keys
	for _, t := range tables {
		keys := max(0, slices.IndexFunc(t.Columns, func(c table.Column) bool { return !c.Key }))
		values := len(t.Columns) - keys
		count := (values + maxValues - 1) / maxValues
		for n := range count {
			part := t.Select(func(i int) bool { return i < keys || (i-keys)*count/values == n })
			if n < count-1 {
				part.Notes = nil
			}
			parts = append(parts, part)
		}
	}
	return parts
}

// overlays draws a chart for each operation, with the latency distribution of each group. It pools the runs of a group.
func (m Matrix) overlays(groups []figures.Group) (charts []curveChart) {
	var ops []string
	pooled := map[string][]*latency.Histogram{}
	for n, g := range groups {
		for _, index := range g.Cells {
			run := m.Cells[index].Run
			if !run.Timed() {
				continue
			}
			for _, op := range run.Latency.Ops {
				if pooled[op] == nil {
					ops, pooled[op] = append(ops, op), make([]*latency.Histogram, len(groups))
				}
				pooled[op][n] = cmp.Or(pooled[op][n], latency.NewHistogram())
				pooled[op][n].Merge(run.Latency.Latency(op, latency.All, latency.Due))
			}
		}
	}
	slices.Sort(ops)
	for _, op := range ops {
		var curves []percentileCurve
		var medians []string
		for n, h := range pooled[op] {
			if h != nil && h.Count() > 0 {
				curves = append(curves, percentileCurve{seriesClass(n), h})
				medians = append(medians, groups[n].Name+" p50 "+claims.ShowQuantile(h, .5))
			}
		}
		if len(curves) > 0 {
			charts = append(charts, drawCurves(op, op+": "+strings.Join(medians, "; "), curves))
		}
	}
	return charts
}
