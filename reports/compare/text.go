package compare

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

var marks = map[string]string{"same": "~", "better": "✓", "worse": "✗", "undecided": "?", "too few runs": "?"}

// WriteText writes the whole comparison for a terminal.
func WriteText(w io.Writer, c *Comparison) error {
	_, err := io.WriteString(escape.Lines(w), c.Text(true, 0))
	return err
}

// Text returns the comparison with its verdict first, in lines of a width; 0 = any. Unless it is verbose, it leaves out
// secondary metrics that haven't changed, the tests' figures, and all explanations but the first.
func (c *Comparison) Text(verbose bool, width int) string {
	var b strings.Builder
	b.WriteString(layout.Fields([][]string{{c.Word(), fmt.Sprintf("%s  (exit %d)", c.Reason, c.Exit)}}, "", width))
	b.WriteString(layout.Fields([][]string{{"compare", c.heading()}}, "", width) + "\n")
	shown := *c
	if !verbose {
		shown.Explanations, shown.Warnings = c.Explanations[:min(1, len(c.Explanations))], c.briefWarnings()
		shown.Rows = slices.DeleteFunc(slices.Clone(c.Rows), func(r Row) bool {
			return (r.OfMembers || r.Verdict == "same" && r.From+r.To == 0 && r.counted == nil) && r.Verdict != "worse" && r.Verdict != "better"
		})
	}
	rows := shown.table()
	for i := 0; i < len(rows) && !verbose; i++ {
		rows[i] = slices.Delete(rows[i], testColumn, testColumn+1)
	}
	writeTable(&b, rows)
	writeClaims(&b, c.Claims, width)
	writeExplanations(&b, shown.Explanations, width)
	for _, warning := range shown.Warnings {
		b.WriteString(layout.Fields([][]string{{"warning", warning}}, "  ", width))
	}
	return b.String()
}

// briefWarnings has the first of the warnings about single runs, and all others.
func (c *Comparison) briefWarnings() (brief []string) {
	var single []string
	for _, warning := range c.Warnings {
		named := func(run string) bool { return run != "" && strings.Contains(warning, run) }
		if slices.ContainsFunc(Names(slices.Concat(c.Base, c.New)), named) {
			single = append(single, warning)
		} else {
			brief = append(brief, warning)
		}
	}
	if len(single) > 1 {
		single = []string{fmt.Sprintf("%s (and %d more about single runs)", single[0], len(single)-1)}
	}
	return append(brief, single...)
}

// testColumn is that of the table with the probability or the tolerance.
const testColumn = 5

func writeTable(b *strings.Builder, rows [][]string) {
	wide := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			wide[i] = max(wide[i], utf8.RuneCountInString(cell))
		}
	}
	for _, row := range rows {
		var line strings.Builder
		for i, cell := range row {
			room := strings.Repeat(" ", wide[i]-utf8.RuneCountInString(cell))
			if i == 0 || i == len(row)-1 {
				line.WriteString("  " + cell + room)
			} else {
				line.WriteString("  " + room + cell)
			}
		}
		b.WriteString(strings.TrimRight(line.String(), " ") + "\n")
	}
	b.WriteString("\n")
}

// heading says what is compared.
func (c *Comparison) heading() string {
	text := spelling.Count(len(c.New), "run") + " with " + spelling.Count(len(c.Base), "run")
	if c.Against != "" {
		text += " of " + c.Against
	}
	if c.Counted() {
		return text + " · work per operation, counted in simulations"
	}
	if c.interleaved() {
		text += " · interleaved: a change is the median of the pairs' changes"
	}
	return fmt.Sprintf("%s · tolerance %.3g %%", text, 100*c.Tolerance)
}

// table returns the heads of the columns, and the rows.
func (c *Comparison) table() [][]string {
	rows := [][]string{{"metric", "base", "new", "change", "95 % interval", "p", ""}}
	if c.Counted() {
		rows[0][testColumn] = "tolerance"
	}
	for _, r := range c.Rows {
		rows = append(rows, []string{r.Metric, r.Show(r.From), r.Show(r.To), r.ShowChange(), r.ShowInterval(), r.ShowTest(), marks[r.Verdict] + " " + r.ShowVerdict()})
	}
	return rows
}

// ShowTest writes the p-value, or the tolerance of counted work.
func (r Row) ShowTest() string {
	if r.counted != nil {
		return fmt.Sprintf("%.3g %%", 100*r.Tolerance)
	}
	return ShowP(r.P)
}

// shownExplanations is how many a terminal gets. The other formats have all.
const shownExplanations = 4

func writeExplanations(b *strings.Builder, all []Explanation, width int) {
	for _, e := range all[:min(len(all), shownExplanations)] {
		fmt.Fprintf(b, "  %s\n", e.Title())
		for _, cause := range e.Causes {
			row := []string{fmt.Sprintf("%7s", showShare(cause.Share)), work.ShortName(cause.Function) + ", " + Describe(cause)}
			b.WriteString(layout.Fields([][]string{row}, "  ", width))
		}
		b.WriteString("\n")
	}
}

func showShare(share float64) string { return fmt.Sprintf("%.0f %%", 100*share) }

func writeClaims(b *strings.Builder, all []Judged, width int) {
	var rows [][]string
	for _, j := range all {
		sign := map[claims.Verdict]string{claims.Met: "✓", claims.Missed: "✗", claims.Inconclusive: "?"}[j.Verdict]
		text := j.ShowChange()
		if between := j.ShowInterval(); between != "" {
			text += " (" + between + ")"
		}
		if j.Why != "" {
			text += ": " + j.Why
		}
		rows = append(rows, []string{sign + " " + j.Expr, strings.TrimPrefix(text, ": ")})
	}
	if len(all) > 0 {
		b.WriteString(layout.Fields(rows, "  ", width) + "\n")
	}
}

// ShowP writes a probability to three decimals; "" where there is none.
func ShowP(p float64) string {
	switch {
	case math.IsNaN(p):
		return ""
	case p < .001:
		return "<0.001"
	}
	return fmt.Sprintf("%.3f", p)
}

// Schema names the version of the comparison's JSON.
const Schema = "whitewater/compare/1"

type document struct {
	Schema    string      `json:"schema"`
	Verdict   string      `json:"verdict"`
	ExitCode  int         `json:"exit_code"`
	Reason    string      `json:"reason"`
	Tolerance float64     `json:"tolerance"`
	Base      []string    `json:"base"` // the runs
	New       []string    `json:"new"`
	Rows      []rowLine   `json:"rows"`
	Claims    []claimLine `json:"claims,omitempty"`
	Warnings  []string    `json:"warnings"`
	Against   string      `json:"against,omitempty"`
	Where     []whereLine `json:"where,omitempty"`
}

type rowLine struct {
	Metric  string    `json:"metric"`
	Unit    string    `json:"unit"`
	Higher  bool      `json:"higher_is_better"`
	From    float64   `json:"base_median"`
	To      float64   `json:"new_median"`
	Change  *float64  `json:"change"` // shares: 0.12 is 12 % more
	Lo      *float64  `json:"lo"`
	Hi      *float64  `json:"hi"`
	P       *float64  `json:"p"`
	Base    []float64 `json:"base"`
	New     []float64 `json:"new"`
	Verdict string    `json:"verdict"`
	Limit   float64   `json:"tolerance,omitempty"` // only counted work has its own; its "medians" are means
}

// whereLine has the functions that account for the change of a metric.
type whereLine struct {
	Metric string       `json:"metric"`
	Causes []work.Cause `json:"causes"`
}

type claimLine struct {
	Expr   string   `json:"expr"`
	Result string   `json:"result"`
	Change *float64 `json:"change"` // shares
	Lo     *float64 `json:"lo"`
	Hi     *float64 `json:"hi"`
	Why    string   `json:"why,omitempty"`
}

// WriteJSON writes the comparison as one JSON document.
func WriteJSON(w io.Writer, c *Comparison) error {
	d := document{Schema, c.Word(), c.Exit, c.Reason, c.Tolerance, Names(c.Base), Names(c.New), []rowLine{}, nil, c.Warnings, c.Against, nil}
	for _, e := range c.Explanations {
		d.Where = append(d.Where, whereLine{e.Row.Metric, e.Causes})
	}
	for _, j := range c.Claims {
		d.Claims = append(d.Claims, claimLine{j.Expr, j.Verdict.String(), number(j.Change), number(j.Lo), number(j.Hi), j.Why})
	}
	for _, r := range c.Rows {
		d.Rows = append(d.Rows, rowLine{r.Metric, r.Unit, r.Higher, r.From, r.To, number(r.Change), number(r.Lo), number(r.Hi), number(r.P), r.Base, r.New, r.Verdict, r.Tolerance})
	}
	return layout.JSON(w, d)
}

// Names are the names of runs.
func Names(runs []Run) []string {
	names := make([]string, len(runs))
	for i, r := range runs {
		names[i] = r.Document.Run
	}
	return names
}

func number(v float64) *float64 {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return nil
	}
	return &v
}
