package result

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/reports/claims"
)

// Table is a block with rows and columns. It has no rows if the run has no data for it.
type Table struct {
	Title   string
	Columns []Column
	Rows    [][]Cell
	Notes   []string // they explain its symbols, and say what it leaves out
}

// Column is the head of a column.
type Column struct {
	Name  string
	Text  bool // its cells are words, and not numbers
	Key   bool // it names the row
	Extra bool // a brief result leaves it out if it doesn't fit
}

// Cell is a value. Its text may come from the store, so it must be escaped.
type Cell struct {
	Text   string
	Figure string // its name in claims; "" = it is no figure
	Alarm  bool   // it needs the reader's attention
}

func key(name string) Column { return Column{Name: name, Text: true, Key: true} }

func numbers(names ...string) (all []Column) {
	for _, name := range names {
		all = append(all, Column{Name: name})
	}
	return all
}

func extras(names ...string) (all []Column) {
	for _, name := range names {
		all = append(all, Column{Name: name, Extra: true})
	}
	return all
}

func cells(texts ...string) (all []Cell) {
	for _, text := range texts {
		all = append(all, Cell{Text: text})
	}
	return all
}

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

// withoutEmptyColumns removes the columns whose cells are all blank, and the extra ones without any figure.
func (t Table) withoutEmptyColumns() Table {
	return t.Select(func(i int) bool {
		return slices.ContainsFunc(t.Rows, func(row []Cell) bool {
			return row[i].Text != "" && !(t.Columns[i].Extra && row[i].Text == claims.NoFigure)
		})
	})
}

// explain adds a note about a symbol, if a cell begins with it.
func (t *Table) explain(symbol, meaning string) {
	for _, row := range t.Rows {
		if slices.ContainsFunc(row, func(c Cell) bool { return strings.HasPrefix(c.Text, symbol) }) {
			t.Notes = append(t.Notes, symbol+" = "+meaning)
			return
		}
	}
}
