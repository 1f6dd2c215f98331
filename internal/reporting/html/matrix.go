package html

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/search/figures"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Matrix is the result of a matrix, for its page.
type Matrix struct {
	What  string   // "matrix chaos.yaml"
	Tally string   // one sentence
	Exit  int      // of the whole
	Axes  []string // in the order of the file; what included cells set beside them follows
	Cells []MatrixCell
	// Untested says what the store or the machine didn't allow, with the reasons.
	Untested []string
	Figures  figures.Table // its groups refer to Cells by index
	Tables   []table.Table // of those figures
	Caveats  []string      // about the figures
}

// MatrixCell is one cell of a matrix, with its run if there is one.
type MatrixCell struct {
	Name, Scenario string
	Settings       map[string]string // by axis
	Seed           uint64            // the matrix's; 0: none was given
	Begun          bool
	Exit           int
	Reason         string
	Took           time.Duration
	Run            *summary.Summary // nil: it was not carried out
}

// matrix is a matrix as its template sees it.
type matrix struct {
	Matrix
	Verdict, Tone string
	Measured      *matrixFigures // nil = there are no figures
	Facts         []fact
	Failing       []*matrixRow
	MoreFailing   int          // that are in the table alone
	Rows          []*matrixRow // the worst first
}

type matrixRow struct {
	Name, Scenario, Seed, Verdict, Result, Tone, Ops, Faults, Took, Reason, Report, Repro string
	Values                                                                                []string // in the order of the axes
}

// Counts are the row's numeric cells, with the names of their columns.
func (r *matrixRow) Counts() []fact {
	return []fact{{"seed", r.Seed}, {"operations", r.Ops}, {"fault count", r.Faults}, {"took", r.Took}}
}

// failingShown limits the cells that are described in detail; the table has all of them.
const failingShown = 50

// WriteMatrix writes the page of a matrix that is kept in a folder: from there it leads to the reports of the runs.
func WriteMatrix(w io.Writer, m Matrix, folder string) error {
	measured := m.measured()
	m.Axes, m.Cells, m.Tables = axes(m), slices.Clone(m.Cells), inParts(m.Tables)
	slices.SortStableFunc(m.Cells, worstFirst)
	page := matrix{Matrix: m, Verdict: summary.Word(m.Exit), Tone: Tone(m.Exit), Facts: matrixFacts(m), Measured: measured}
	for _, c := range m.Cells {
		row := m.row(c, folder)
		page.Rows = append(page.Rows, row)
		if c.Begun && c.Exit != summary.ExitPass {
			page.Failing = append(page.Failing, row)
		}
	}
	if more := len(page.Failing) - failingShown; more > 0 {
		page.Failing, page.MoreFailing = page.Failing[:failingShown], more
	}
	return write(w, "matrix.gohtml", "", page, []byte("null"), "figures.css")
}

// axes are the columns of settings. Those that all cells share are shown once, above the tables.
func axes(m Matrix) []string {
	all := slices.Clone(m.Axes)
	for _, c := range m.Cells {
		all = distinct.Append(all, slices.Sorted(maps.Keys(c.Settings))...)
	}
	return slices.DeleteFunc(all, func(path string) bool { return slices.Contains(m.Figures.FixedAxes, path) })
}

// worstFirst orders cells as their exit codes outrank each other; what was not begun comes after what ended unknown.
func worstFirst(a, b MatrixCell) int {
	if x, y := summary.Worst(a.Exit), summary.Worst(b.Exit); x != y {
		return map[bool]int{true: -1, false: 1}[summary.Worst(x, y) == x]
	}
	return cmp.Compare(map[bool]int{true: 1}[!a.Begun], map[bool]int{true: 1}[!b.Begun])
}

func matrixFacts(m Matrix) []fact {
	passed, ops, faults, took := 0, 0, 0, time.Duration(0)
	for _, c := range m.Cells {
		if c.Begun && c.Exit == summary.ExitPass {
			passed++
		}
		if c.Run != nil {
			ops, faults = ops+c.Run.Operations(), faults+len(c.Run.Faults)
		}
		took += c.Took
	}
	return []fact{
		{"cells", count(len(m.Cells))}, {"PASS", count(passed)}, {"operations", count(ops)}, {"fault count", count(faults)},
		{"took", took.Round(time.Second).String()}, {"exit code", fmt.Sprint(m.Exit)},
	}
}

func (m Matrix) row(c MatrixCell, folder string) *matrixRow {
	row := &matrixRow{Name: c.Name, Scenario: c.Scenario, Verdict: summary.Word(c.Exit), Tone: Tone(c.Exit), Reason: c.Reason}
	row.Result = map[string]string{"good": "pass", "bad": "fail", "open": "unknown"}[row.Tone]
	for _, path := range m.Axes {
		row.Values = append(row.Values, c.Settings[path])
	}
	if c.Seed != 0 {
		row.Seed = fmt.Sprint(c.Seed)
	}
	if !c.Begun {
		row.Verdict = "NOT BEGUN"
		return row
	}
	row.Took = claims.ShowDuration(c.Took)
	if s := c.Run; s != nil {
		row.Seed, row.Ops, row.Faults = fmt.Sprint(s.Meta.Seed), count(s.Operations()), count(len(s.Faults))
		row.Report, row.Repro = address(folder, s.Report), s.Reproduce.Command
	}
	return row
}

// address leads from a page's folder to a file; empty if there is no way.
func address(folder, file string) string {
	if file == "" {
		return ""
	}
	from, err1 := filepath.Abs(folder)
	to, err2 := filepath.Abs(file)
	if cmp.Or(err1, err2) != nil {
		return ""
	}
	way, err := filepath.Rel(from, to)
	if err != nil { // another drive
		return ""
	}
	return (&url.URL{Path: filepath.ToSlash(way)}).String()
}
