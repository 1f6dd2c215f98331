package figures

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// Grid is a table of formatted figures, which the terminal, Markdown, and HTML show alike.
type Grid struct {
	Rows   [][]string // the first one is the header
	Labels int        // the number of leading columns that say what a row is about
	Extras []string   // the last columns, which a terminal leaves out if they would need a table of their own
	Note   string     // says which rows were left out; "" = none
}

// Text formats the grid for a terminal. Columns beyond its width continue in a second table, which repeats the labels.
func (g Grid) Text(width int) string {
	var text strings.Builder
	for from := g.Labels; from < len(g.Rows[0]) && !slices.Contains(g.Extras, g.Rows[0][from]); {
		to := len(g.Rows[0])
		const leastColumns = 2 // long labels may leave no room at all
		for to > from+leastColumns && IsWider(g.columns(from, to), width) {
			to--
		}
		text.WriteString("\n" + g.columns(from, to))
		from = to
	}
	if g.Note != "" {
		text.WriteString(g.Note + "\n")
	}
	return text.String()
}

// columns lays out the labels and a range of the other columns.
func (g Grid) columns(from, to int) string {
	var part [][]string
	for _, row := range g.Rows {
		part = append(part, slices.Concat(row[:g.Labels], row[from:to]))
	}
	return Align(part, g.Labels, g.Labels+to-from)
}

// Align lays out rows of equal length, with a range of their columns aligned to the right. It pads those cells in place.
func Align(rows [][]string, from, to int) string {
	for column := from; column < to; column++ {
		width := 0
		for _, row := range rows {
			width = max(width, utf8.RuneCountInString(row[column]))
		}
		for _, row := range rows {
			row[column] = fmt.Sprintf("%*s", width, row[column])
		}
	}
	return layout.Columns(rows)
}

// IsWider reports whether any line of a text is longer than width.
func IsWider(text string, width int) bool {
	return slices.ContainsFunc(strings.Split(text, "\n"), func(line string) bool { return utf8.RuneCountInString(line) > width })
}

// Markdown formats the grid. Rows beyond limitBytes are only counted.
func (g Grid) Markdown(limitBytes int) string {
	var text strings.Builder
	for i, row := range g.Rows {
		if text.Len() > limitBytes {
			fmt.Fprintf(&text, "\n… and %s\n", spelling.Count(len(g.Rows)-i, "more row"))
			break
		}
		for _, cell := range row {
			text.WriteString("| " + escape.Markdown(cell) + " ")
		}
		text.WriteString("|\n")
		if i == 0 {
			text.WriteString(strings.Repeat("|---", g.Labels) + strings.Repeat("|--:", len(row)-g.Labels) + "|\n")
		}
	}
	if g.Note != "" {
		text.WriteString("\n" + escape.Markdown(g.Note) + "\n")
	}
	return text.String() + "\n"
}

var symbols = map[string]string{
	"≥":     "≥ = some got no response, or a recovery wasn't seen to end",
	"≤":     "≤ = no write was sent for a part of that time",
	Missing: Missing + " = not measured, or too few samples",
	"[":     "[n/m] = measured in only n of m runs",
}

// Legend explains the symbols that appear among the figures of some grids.
func Legend(grids []Grid) (notes []string) {
	for _, g := range grids {
		for _, row := range g.Rows[1:] {
			for _, symbol := range strings.Join(row[g.Labels:], "") {
				if note, known := symbols[string(symbol)]; known {
					notes = distinct.Append(notes, note)
				}
			}
		}
	}
	return notes
}
