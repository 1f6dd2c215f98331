package series

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/reporting/ci"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/search/figures"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// measurements are the figures of a repetition or a matrix, with the caveats that a reader needs beside them.
type measurements struct {
	groups  figures.Table
	tables  []table.Table
	caveats []string
}

// measure summarizes the runs so far. A series of unrelated jobs has no figures.
func (s *Series) measure() *measurements {
	if s.measured != nil {
		return s.measured
	}
	var axes []string
	var cells []figures.Cell
	var results []campaign.Result // of each cell
	if s.Page != nil {
		axes, results = s.Page.axisPaths(), s.Page.results(s)
		for _, c := range s.Page.Cells {
			cells = append(cells, figures.Cell{Scenario: c.Scenario.Name, Settings: c.Settings})
		}
	} else if s.repeats {
		cells, results = slices.Repeat([]figures.Cell{{Scenario: s.What}}, len(s.results)), s.results
	}
	var runs []compare.Run
	summaries := make([]*summary.Summary, len(cells))
	for i, r := range results {
		if hasFigures(r.Summary) {
			document := r.Summary.Document()
			cells[i].Run, summaries[i] = new(withDoubtedRates(document)), r.Summary
			runs = append(runs, compare.Run{Document: document, Settings: r.Scenario.Settings()})
		}
	}
	groups := figures.New(axes, cells)
	s.measured = &measurements{groups, compare.Tables(groups, summaries), compare.Caveats(runs)}
	return s.measured
}

// withDoubtedRates marks the rates of a closed loop on a busy machine as lower bounds. Otherwise, the cell that met other programs would
// just look slower than its neighbors.
func withDoubtedRates(d summary.Document) summary.Document {
	if d.Loop != "closed" || d.Fidelity.Busy == "" {
		return d
	}
	d.LowerBounds = slices.Clone(d.LowerBounds)
	for name := range d.Metrics {
		if c, err := claims.ParseName(name); err == nil && c.Unit == claims.Rate {
			d.LowerBounds = append(d.LowerBounds, name)
		}
	}
	return d
}

// hasFigures reports whether a run has measured a load and reached a verdict. The figures of an aborted run would distort the range.
func hasFigures(run *summary.Summary) bool {
	verdicts := []int{reports.ExitPass, reports.ExitViolation, reports.ExitClaim, reports.ExitUnknown}
	return run != nil && run.Measured() && !run.Meta.Programmed() && slices.Contains(verdicts, run.Exit)
}

// text has the caveats first, because they say how to read the tables.
func (m *measurements) text(width int) (text string) {
	var warnings [][]string
	for _, caveat := range m.caveats {
		warnings = append(warnings, []string{"warning", escape.Terminal(caveat)})
	}
	if warnings != nil {
		text = "\n" + layout.Fields(warnings, "", width)
	}
	for _, t := range m.tables {
		text += t.Text(width)
	}
	return text
}

// markdown leaves at least half of a step summary to the list of runs.
func (m *measurements) markdown() (text string) {
	for _, caveat := range m.caveats {
		text += "Warning: " + escape.Markdown(verdict.ClipLine(caveat, 600)) + "\n\n"
	}
	for _, t := range m.tables {
		text += t.Markdown(ci.MarkdownBytes/3 - len(text))
	}
	return text
}

// groupLine has every metric of the runs that differ only in their seeds.
type groupLine struct {
	Scenario string                `json:"scenario"`
	Settings map[string]string     `json:"settings,omitempty"`
	Runs     int                   `json:"runs"`
	Metrics  map[string]spreadLine `json:"metrics"`
}

// spreadLine is one metric of a group.
type spreadLine struct {
	Unit    units.Unit `json:"unit"`
	Median  float64    `json:"median"`
	Min     float64    `json:"min"`
	Max     float64    `json:"max"`
	AtLeast []string   `json:"at_least,omitempty"` // which of these three are lower bounds
	AtMost  []string   `json:"at_most,omitempty"`  // which are upper bounds
	Values  []*float64 `json:"values"`             // one for each run; null = not measured
}

func (m *measurements) lines() (lines []groupLine) {
	for _, g := range m.groups.Groups {
		line := groupLine{Scenario: g.Scenario, Settings: g.Settings, Runs: len(g.Runs), Metrics: map[string]spreadLine{}}
		for _, name := range g.AllMetrics() {
			if spread := g.Spread(name); spread.Measured > 0 {
				line.Metrics[name] = spreadLine{
					Unit: spread.Median.Unit, Median: spread.Median.Value, Min: spread.Min.Value, Max: spread.Max.Value,
					AtLeast: lowerBounds(spread), AtMost: upperBounds(spread), Values: valuesOf(g, name),
				}
			}
		}
		lines = append(lines, line)
	}
	return lines
}

func lowerBounds(spread figures.Spread) []string {
	switch {
	case spread.Min.AtLeast:
		return []string{"median", "min", "max"}
	case spread.Median.AtLeast:
		return []string{"median", "max"}
	case spread.Max.AtLeast:
		return []string{"max"}
	}
	return nil
}

func upperBounds(spread figures.Spread) []string {
	switch {
	case spread.Max.AtMost:
		return []string{"median", "min", "max"}
	case spread.Median.AtMost:
		return []string{"median", "min"}
	case spread.Min.AtMost:
		return []string{"min"}
	}
	return nil
}

func valuesOf(g figures.Group, name string) []*float64 {
	values := make([]*float64, len(g.Runs))
	for i, run := range g.Runs {
		if quantity, ok := run.Measure(name); ok {
			values[i] = &quantity.Value
		}
	}
	return values
}
