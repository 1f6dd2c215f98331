package compare

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

var marks = map[string]string{"same": "~", "better": "✓", "worse": "✗", "undecided": "?", "too few runs": "?"}

var claimMarks = map[claims.Verdict]string{claims.Met: "✓", claims.Missed: "✗", claims.Inconclusive: "?"}

// Text returns the comparison with its verdict first, in lines of a width; 0 = any. Unless it is verbose, it leaves out the tests' figures,
// and all explanations but the first.
func (c *Comparison) Text(verbose bool, width int) string {
	var b strings.Builder
	b.WriteString(layout.Fields([][]string{{c.Word(), fmt.Sprintf("%s  (exit %d)", c.Reason, c.Exit)}}, "", width))
	b.WriteString(layout.Fields([][]string{{"compare", c.heading()}, {"tested", c.subject()}}, "", width) + "\n")
	explanations := c.Explanations
	if !verbose {
		explanations = explanations[:min(1, len(explanations))]
	}
	rows := c.tableText(verbose, true)
	if width > 0 && layout.IsWider(rows, width) {
		rows = c.tableText(false, false) + "  ✗ worse · ✓ better, or claim met · ? undecided · ~ no significant regression\n"
		if slices.ContainsFunc(c.Rows, Row.isUnconfirmed) {
			rows += "  ! worse, but not confirmed to be beyond the tolerance\n"
		}
	}
	b.WriteString(rows + "\n")
	writeClaims(&b, c.Claims, width)
	writeExplanations(&b, explanations, width)
	for _, warning := range c.Warnings {
		b.WriteString(layout.Fields([][]string{{"warning", warning}}, "  ", width))
	}
	return b.String()
}

// testColumn is that of the table with the probability or the tolerance. The verdict follows it.
const testColumn = 5

// tableText lays out the table. Without words, a verdict is only its mark.
func (c *Comparison) tableText(tests, words bool) (text string) {
	t := c.table()
	for _, row := range t.Rows {
		if verdict := &row[testColumn+1]; !words {
			verdict.Text, _, _ = strings.Cut(verdict.Text, " ")
		}
	}
	for _, line := range slices.Concat(t.Select(func(i int) bool { return tests || i != testColumn }).Parts(math.MaxInt, true)...) {
		text += "  " + line + "\n"
	}
	return text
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

// subject names the scenario and the store. It names the store of each side if they differ.
func (c *Comparison) subject() string {
	store := func(d summary.Document) string {
		return fmt.Sprintf("%s × %d", (&history.Meta{Target: d.Target.Name, Version: d.Target.Version, Etcd: d.Target.Etcd}).System(), d.Target.Nodes)
	}
	stores := slices.Compact([]string{list(valuesIn(c.Base, store)), list(valuesIn(c.New, store))})
	scenarios := valuesIn(slices.Concat(c.Base, c.New), func(d summary.Document) string { return d.Scenario })
	return list(scenarios) + " · " + strings.Join(stores, " → ")
}

func (c *Comparison) table() table.Table {
	t := table.Table{Columns: slices.Concat(table.Keys("metric"), table.Numbers("base", "new", "change", "95 % interval", "p"), table.Words(""))}
	if c.Counted() {
		t.Columns[testColumn].Name = "tolerance"
	}
	for _, r := range c.Rows {
		t.Add(r.Name(), r.ShowFrom(), r.ShowTo(), r.ShowChange(), r.ShowInterval(), r.ShowTest(), r.mark()+" "+r.ShowVerdict())
	}
	return t
}

func (r Row) mark() string {
	if r.claim != nil {
		return claimMarks[*r.claim]
	}
	if r.isUnconfirmed() {
		return "!"
	}
	return marks[r.Verdict]
}

// ShowTest writes the p-value, or the tolerance of counted work.
func (r Row) ShowTest() string {
	if r.counted != nil {
		return fmt.Sprintf("%.3g %%", 100*r.Tolerance)
	}
	return showP(r.P)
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
		text := j.ShowChange()
		if between := j.ShowInterval(); between != "" {
			text += " (" + between + ")"
		}
		if j.Why != "" {
			text += ": " + j.Why
		}
		rows = append(rows, []string{claimMarks[j.Verdict] + " " + j.Expr, strings.TrimPrefix(text, ": ")})
	}
	if len(all) > 0 {
		b.WriteString(layout.Fields(rows, "  ", width) + "\n")
	}
}

// showP writes a probability to three decimals; "" where there is none.
func showP(p float64) string {
	switch {
	case math.IsNaN(p):
		return ""
	case p < .001:
		return "<0.001"
	}
	return fmt.Sprintf("%.3f", p)
}

// schema names the version of the comparison's JSON.
const schema = "whitewater/compare/1"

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
	Name    string    `json:"name"` // as in a claim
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
	d := document{schema, c.Word(), c.Exit, c.Reason, c.Tolerance, names(c.Base), names(c.New), []rowLine{}, nil, c.Warnings, c.Against, nil}
	for _, e := range c.Explanations {
		d.Where = append(d.Where, whereLine{e.Row.Metric, e.Causes})
	}
	for _, j := range c.Claims {
		d.Claims = append(d.Claims, claimLine{j.Expr, j.Verdict.String(), number(j.Change), number(j.Lo), number(j.Hi), j.Why})
	}
	for _, r := range c.Rows {
		d.Rows = append(d.Rows, rowLine{r.Metric, r.Name(), r.Unit, r.Higher, r.From, r.To, number(r.Change), number(r.Lo), number(r.Hi), number(r.P), r.Base, r.New, r.Verdict, r.Tolerance})
	}
	return layout.JSON(w, d)
}

// names are the names of runs.
func names(runs []Run) []string {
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
