// Package table holds tables of figures as data, and lays them out for a terminal and in Markdown.
package table

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// Table has a cell for each column in each row. One without rows is left out of every report.
type Table struct {
	Title   string
	Columns []Column
	Rows    [][]Cell
	Notes   []string // they explain its symbols, and say what it leaves out
}

// Column is the head of a column. Keys come first.
type Column struct {
	Name  string
	Text  bool // its cells are words, and not numbers
	Key   bool // it names the row
	Extra bool // a terminal may leave it out if it doesn't fit
}

// Cell is a value. Its text may come from the store, so it must be escaped.
type Cell struct {
	Text   string
	Figure string  // its name in claims; "" = it is no figure
	Weight float64 // of a row's name: where rows of several tables compete for room, those with the highest stay
}

// Missing stands for a figure that wasn't measured.
const Missing = "–"

// Keys returns columns that name a row.
func Keys(names ...string) []Column { return like(Column{Text: true, Key: true}, names) }

// Words returns columns of text.
func Words(names ...string) []Column { return like(Column{Text: true}, names) }

// Numbers returns columns of figures.
func Numbers(names ...string) []Column { return like(Column{}, names) }

// Extras returns columns of figures that matter less.
func Extras(names ...string) []Column { return like(Column{Extra: true}, names) }

func like(column Column, names []string) (all []Column) {
	for _, column.Name = range names {
		all = append(all, column)
	}
	return all
}

// Cells returns a cell for each text.
func Cells(texts ...string) (all []Cell) {
	for _, text := range texts {
		all = append(all, Cell{Text: text})
	}
	return all
}

// Add appends a row of texts.
func (t *Table) Add(texts ...string) { t.Rows = append(t.Rows, Cells(texts...)) }

// Select returns the table with only some of its columns.
func (t Table) Select(keep func(column int) bool) Table {
	selected := Table{Title: t.Title, Rows: make([][]Cell, len(t.Rows)), Notes: t.Notes}
	for i, column := range t.Columns {
		if !keep(i) {
			continue
		}
		selected.Columns = append(selected.Columns, column)
		for n, row := range t.Rows {
			selected.Rows[n] = append(selected.Rows[n], row[i])
		}
	}
	return selected
}

// WithoutEmptyColumns removes the columns whose cells are all blank, and the extra ones without any figure.
func (t Table) WithoutEmptyColumns() Table {
	return t.Select(func(i int) bool {
		return slices.ContainsFunc(t.Rows, func(row []Cell) bool {
			return row[i].Text != "" && !(t.Columns[i].Extra && row[i].Text == Missing)
		})
	})
}

// Explain adds a note about a symbol, if a figure has it.
func (t *Table) Explain(symbol, meaning string) {
	for _, row := range t.Rows {
		for i, cell := range row {
			if !t.Columns[i].Text && strings.HasPrefix(cell.Text, symbol) {
				t.Notes = append(t.Notes, symbol+" = "+meaning)
				return
			}
		}
	}
}

// Markdown returns the table with its notes. Rows beyond limitBytes are only counted.
func (t Table) Markdown(limitBytes int) string {
	if len(t.Rows) == 0 {
		return ""
	}
	var text, rule strings.Builder
	for _, column := range t.Columns {
		text.WriteString("| " + escape.Markdown(column.Name) + " ")
		rule.WriteString(map[bool]string{true: "|---", false: "|--:"}[column.Text])
	}
	text.WriteString("|\n" + rule.String() + "|\n")
	for n, row := range t.Rows {
		if text.Len() > limitBytes {
			fmt.Fprintf(&text, "\n… and %s\n", spelling.Count(len(t.Rows)-n, "more row"))
			break
		}
		for _, cell := range row {
			text.WriteString("| " + escape.Markdown(cell.Text) + " ")
		}
		text.WriteString("|\n")
	}
	if len(t.Notes) > 0 {
		text.WriteString("\n" + escape.Markdown(strings.Join(t.Notes, " · ")) + "\n")
	}
	return text.String() + "\n"
}
