package verdict

import (
	"fmt"
	"slices"
)

// Table is evidence beside operations: what a watch delivered, what members hold, who contended for a lock. Its cells are text, ready to
// be shown. Times count from the history's Start.
type Table struct {
	Title   string   `json:"title"`
	Columns []string `json:"columns"`
	Rows    []Row    `json:"rows"`
}

// Row is a line of a Table. Bad marks those that the counterexample's sentence is about.
type Row struct {
	Cells []string `json:"cells"`
	Bad   bool     `json:"bad,omitempty"`
}

// Add appends a row.
func (t *Table) Add(bad bool, cells ...string) { t.Rows = append(t.Rows, Row{cells, bad}) }

// TableRows bounds a table: it shows where to look, the files have the rest.
const TableRows = 12

// Near keeps the rows around the first bad one, and says how many it left out before and after.
func (t Table) Near() Table {
	if len(t.Rows) <= TableRows {
		return t
	}
	bad := slices.IndexFunc(t.Rows, func(row Row) bool { return row.Bad })
	if bad < 0 {
		bad = len(t.Rows) / 2
	}
	from := max(0, min(bad-TableRows/2, len(t.Rows)-TableRows))
	to := from + TableRows
	t.Title += fmt.Sprintf(" (rows %d to %d of %d)", from+1, to, len(t.Rows))
	t.Rows = slices.Clone(t.Rows[from:to])
	return t
}
