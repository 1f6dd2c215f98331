package result

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

var phases = []string{latency.Quiet, latency.Faulty, latency.Recovery}

func (b *builder) latencyColumns() []table.Column {
	if b.full {
		return slices.Concat(table.Numbers("p50", "p90", "p99"), table.Extras("p99.9", "p99.99"), table.Numbers("max", "mean"))
	}
	if b.Withheld > 0 { // the marks of bounds need the room, and any withheld request could have been the slowest
		return append(table.Numbers("p50", "p90", "p99"), table.Extras("max", "mean")...)
	}
	return append(table.Numbers("p50", "p90", "p99", "max"), table.Extras("mean")...)
}

func (b *builder) speedColumns() []table.Column {
	return append(table.Numbers("rate", "errors"), b.latencyColumns()...)
}

// briefOperations is the most kinds of operations that have rows in a brief result.
const briefOperations = 5

// operations has each kind of operation by phase, the whole load, and the workload's own figures.
func (b *builder) operations() table.Table {
	t := table.Table{Title: "Operations", Columns: slices.Concat(table.Keys("operation", "phase"), b.speedColumns())}
	ops := b.Latency.Ops[:min(len(b.Latency.Ops), b.limit(briefOperations, len(b.Latency.Ops)))]
	ofEach, ofAll := []string{latency.All}, []string{latency.All}
	if b.hasPhases() && b.full {
		ofEach, ofAll = append(phases, latency.All), append(phases, latency.All)
	} else if b.hasPhases() {
		ofEach, ofAll = []string{latency.Quiet, latency.Faulty}, []string{latency.Recovery, latency.All}
	}
	for _, op := range ops {
		t.Rows = append(t.Rows, b.speedRows(op, op, ofEach, "")...)
	}
	if len(b.Latency.Ops) > 1 || b.hasPhases() && !b.full {
		t.Rows = append(t.Rows, b.speedRows(latency.All, latency.All, ofAll, "")...)
	}
	for _, lag := range []string{"watch.lag", "expiry.lag"} {
		if _, measured := b.document.Measure(lag + ".max"); measured {
			t.Rows = append(t.Rows, slices.Concat(table.Cells(lag, b.phaseLabel(latency.All), "", ""), b.figures(lag+".", "", b.latencyColumns())))
		}
	}
	if phase := b.Typical(latency.All); !b.full && b.queued(phase) {
		t.Rows = append(t.Rows, slices.Concat(table.Cells("from sending", b.phaseLabel(phase), "", ""), b.sent(latency.All, phase)))
	}
	t = b.withWorkloads(t).WithoutEmptyColumns()
	if b.Withheld > 0 || b.Latency.LeftCount() > 0 {
		t.Explain("≥", "some weren't sent or got no response")
	} else {
		t.Explain("≥", "some got no response")
	}
	t.Explain(table.Missing, "too few samples")
	if rarer := len(b.Latency.Ops) - len(ops); rarer > 0 {
		t.Notes = append(t.Notes, Plural(rarer, "rarer kind")+" left out")
	}
	return t
}

// hasPhases reports whether a fault has divided the load into phases.
func (b *builder) hasPhases() bool {
	return b.Latency.Span(latency.Faulty)+b.Latency.Span(latency.Recovery) > 0
}

func (b *builder) phaseLabel(phase string) string {
	if !b.hasPhases() {
		return ""
	}
	return phase
}

// speedRows returns a row for each phase in which the operation was due. If a member is named, the figures are its own.
func (b *builder) speedRows(label, op string, phases []string, member string) (rows [][]table.Cell) {
	for _, phase := range phases {
		scope := phase
		if member != "" {
			scope += ",member=" + member
		}
		if figures := b.figures(op+".", "{"+scope+"}", b.speedColumns()); hasFigure(figures) {
			rows = append(rows, append(table.Cells(label, b.phaseLabel(phase)), figures...))
		}
	}
	return rows
}

// figures returns a cell for each column, whose name is the middle of the figure's.
func (b *builder) figures(prefix, suffix string, columns []table.Column) (row []table.Cell) {
	for _, column := range columns {
		row = append(row, b.figure(prefix+column.Name+suffix))
	}
	return row
}

func hasFigure(row []table.Cell) bool {
	return slices.ContainsFunc(row, func(c table.Cell) bool { return c.Figure != "" })
}

// queued reports whether the wait for a free client is a large part of a phase's latencies.
func (b *builder) queued(phase string) bool {
	r := b.Latency
	due, sent := r.Latency(latency.All, phase, latency.Due), r.Latency(latency.All, phase, latency.Send)
	return r.Open && r.Delayed(latency.All, phase) && (due.Mean()-r.Slips.Mean() > sent.Mean()*5/4 || due.Count() > sent.Count()*5/4)
}

// sent returns the latencyColumns of an operation, without the time that it waited to be sent.
func (b *builder) sent(op, phase string) (row []table.Cell) {
	h := b.Latency.Latency(op, phase, latency.Send)
	for _, column := range b.latencyColumns() {
		c, _ := claims.ParseName(column.Name) // they are all metrics
		text := claims.ShowQuantile(h, cmp.Or(c.Metric.Quantile, 1))
		if column.Name == "mean" {
			text = claims.ShowMean(h)
		}
		row = append(row, table.Cell{Text: text})
	}
	return row
}

// fromSending has the latencies of an open loop as a closed loop would have measured them.
func (b *builder) fromSending() table.Table {
	t := table.Table{Title: "Latency from sending", Columns: slices.Concat(table.Keys("from sending", "phase"), b.latencyColumns())}
	for _, op := range b.Latency.Ops {
		for _, phase := range phases {
			if b.Latency.For(op).Open && b.Latency.Count(latency.Filter{Op: op, Phase: phase, Outcomes: latency.Waited}) > 0 {
				t.Rows = append(t.Rows, append(table.Cells(op, b.phaseLabel(phase)), b.sent(op, phase)...))
			}
		}
	}
	return t.WithoutEmptyColumns()
}

// Work returns the work that some simulations have counted.
func Work(runs ...*summary.Summary) table.Table {
	t := table.Table{Title: "Work", Columns: append(table.Keys(summary.WorkHeads[0]), table.Numbers(summary.WorkHeads[1:]...)...)}
	for _, row := range summary.WorkRows(runs...) {
		t.Add(row...)
	}
	return t
}

// Histogram is the distribution of all operations' latencies.
type Histogram struct {
	Phase string // "" = the load has no phases
	Bars  []summary.Bar
}

func (b *builder) histogram() Histogram {
	const briefBars, fullBars = 5, 10
	phase := b.Typical(latency.All)
	return Histogram{b.phaseLabel(phase), summary.HistogramOf(b.Summary, phase, b.limit(briefBars, fullBars))}
}
