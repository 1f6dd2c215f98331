package html

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// comparison is a comparison as its template sees it.
type comparison struct {
	*compare.Comparison
	Verdict, Tone string
	Tolerance     string
	Rows          []comparedRow
	Sides         []side
	Claims        []claimRow
	Curves        []curveChart
	Flames        []flame
}

type comparedRow struct {
	Metric, Verdict, Label, Base, New, Change, Interval, P string
	Before, After                                          []float64 // hundredths of the strip's width, a dot for each run
	From, To                                               float64
}

type side struct {
	Key   string
	About string // its scenario and store, and the settings in which it differs from the other side
	Runs  []comparedRun
}

type comparedRun struct {
	Run, Scenario, Verdict, Target, Rate, Slip string
	Seed                                       uint64
}

// WriteComparison writes the page of a comparison of two sets of runs.
func WriteComparison(w io.Writer, c *compare.Comparison) error {
	page := comparison{Comparison: c, Verdict: c.Word(), Tone: Tone(c.Exit), Tolerance: fmt.Sprintf("%.3g %%", 100*c.Tolerance),
		Sides:  []side{{"base", about(c.Base, c.New), comparedRuns(c.Base)}, {"new", about(c.New, c.Base), comparedRuns(c.New)}},
		Claims: comparedClaims(c.Claims), Curves: curveCharts(c), Flames: flamesOf(c)}
	for _, r := range c.Rows {
		page.Rows = append(page.Rows, compared(r))
	}
	var more []string
	if page.Flames != nil {
		more = []string{"work.css"}
	}
	return write(w, "compare.gohtml", "", page, []byte("null"), more...)
}

// about says what the runs of one side have measured.
func about(runs, others []compare.Run) string {
	var parts []string
	for _, r := range comparedRuns(runs) {
		parts = distinct.Append(parts, r.Scenario, r.Target)
	}
	if len(runs) > 0 && len(others) > 0 && runs[0].Settings != nil && others[0].Settings != nil {
		for _, path := range compare.Varying([]map[string]string{runs[0].Settings, others[0].Settings}) {
			if value := runs[0].Settings[path]; value != "" {
				parts = distinct.Append(parts, path+"="+value)
			}
		}
	}
	return verdict.ClipLine(strings.Join(parts, " · "), 300)
}

func compared(r compare.Row) comparedRow {
	row := comparedRow{Metric: r.Name(), Verdict: r.Verdict, Label: r.ShowVerdict(), Base: r.ShowFrom(), New: r.ShowTo(), Change: r.ShowChange(), Interval: r.ShowInterval()}
	if row.P = r.ShowTest(); row.P == "" {
		return row
	}
	all := slices.Concat(r.Base, r.New)
	low, high := slices.Min(all), slices.Max(all)
	room := max((high-low)*.06, 1e-12)
	at := func(v float64) float64 { return math.Round(1000*(v-low+room)/(high-low+2*room)) / 10 }
	for _, v := range r.Base {
		row.Before = append(row.Before, at(v))
	}
	for _, v := range r.New {
		row.After = append(row.After, at(v))
	}
	row.From, row.To = at(r.From), at(r.To)
	return row
}

func comparedRuns(runs []compare.Run) (rows []comparedRun) {
	for _, r := range runs {
		d := r.Document
		rows = append(rows, comparedRun{Run: d.Run, Scenario: d.Scenario, Verdict: summary.Word(d.ExitCode), Seed: d.Seed,
			Target: fmt.Sprintf("%s %s × %d", d.Target.Name, d.Target.Version, d.Target.Nodes), Rate: fmt.Sprintf("%.0f of %.0f /s", d.Fidelity.Achieved, d.Fidelity.Offered),
			Slip: fmt.Sprintf("%.2f ms", 1000*d.Fidelity.SlipP99)})
	}
	return rows
}
