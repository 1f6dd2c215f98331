package terminal

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// measured writes the blocks between the verdict and the files.
func (b *block) measured() {
	build := result.Brief
	if b.style.Verbose {
		build = result.Full
	}
	r := build(b.s)
	b.lines(r.Tested)
	b.figures(r.Operations)
	b.figures(r.Work)
	b.histogram(r.Histogram)
	b.chart()
	b.lines(r.Gaps)
	b.figures(r.Faults)
	b.figures(r.Members)
	b.figures(r.Errors)
	b.gap()
	b.lines(r.Observed)
	b.figures(r.FromSending)
	b.figures(r.MembersByPhase)
	if b.style.Verbose && !result.NeverBegan(b.s) {
		b.gap()
		b.checked()
	}
}

// lines writes named lines of the summary.
func (b *block) lines(all []summary.Scope) {
	for _, line := range all {
		var parts []string
		for _, part := range line.Parts {
			parts = append(parts, escape.Terminal(part))
		}
		b.list(line.Name, " · ", parts)
	}
}

// figures writes a table, with its notes.
func (b *block) figures(t table.Table) {
	const indent = "  "
	width := cmp.Or(b.style.Width, table.LogWidth) - len(indent)
	for _, lines := range t.Parts(width, b.style.Verbose) {
		b.gap()
		b.line("%s", indent+b.style.paint(lines[0], dim))
		for _, line := range lines[1:] {
			b.line("%s", indent+line)
		}
	}
	for _, line := range layout.Fill(t.Notes, " · ", width) {
		b.line("%s", indent+b.style.paint(escape.Terminal(line), dim))
	}
}

// histogram draws a bar for each range of latencies.
func (b *block) histogram(h result.Histogram) {
	const besideBar, widest = labelColumns + 22, 80
	labels := append([]string{"latency", h.Phase}, make([]string, len(h.Bars))...)
	for i, bar := range h.Bars {
		length := int(math.Round(bar.Length * float64(max(1, min(b.width(), widest)-besideBar))))
		b.row(labels[i], "%10s  %7s  %s", bar.Label, bar.Share, b.style.paint(strings.Repeat("■", length), cyan))
	}
}

// chart draws the throughput over time, and the faults below it.
func (b *block) chart() {
	chart, drawn := result.ChartOf(b.s, b.width()-labelColumns)
	if !drawn {
		return
	}
	b.row("rate", "%s", b.style.paint(chart.Start, dim)+b.style.paint(chart.Rate, cyan)+b.style.paint(chart.End, dim))
	label := "faults"
	for _, lane := range chart.Lanes {
		b.row(label, "%s", pad("", len(chart.Start))+b.style.paint(lane, yellow))
		label = ""
	}
}

// commands shows the end of what the faults' commands wrote, if they failed.
func (b *block) commands() {
	const lines = 5
	for _, f := range b.s.Faults {
		if f.TookEffect || len(f.Output) == 0 {
			continue
		}
		b.row("command", "%s", escape.Terminal(f.Step))
		for _, line := range f.Output[max(0, len(f.Output)-lines):] {
			b.row("", "| %s", escape.Terminal(line))
		}
	}
}

// checked says how much was checked, and how long that took.
func (b *block) checked() {
	keys, took, shrunk := 0, time.Duration(0), ""
	for _, r := range b.s.Checks {
		keys, took = max(keys, r.Keys), took+r.Took
		for _, c := range r.Counterexample {
			if shrunk == "" && len(c.Ops) > 0 && c.Of > len(c.Ops) {
				shrunk = fmt.Sprintf(" · reduced %s from %s to %d", escape.Terminal(c.Name), result.Plural(c.Of, "operation"), len(c.Ops))
			}
		}
	}
	what := result.Plural(len(b.s.Checks)-len(b.s.Skipped()), "check")
	if keys > 0 {
		what = result.Plural(keys, "key") + ", " + what
	}
	if b.s.Total != b.s.Operations() {
		what = result.Plural(b.s.Total, "recorded operation") + " (with warm-up and final reads), " + what
	}
	b.row("checked", "%s in %s%s", what, claims.ShowDuration(took), shrunk)
}
