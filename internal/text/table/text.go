package table

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
)

// LogWidth limits tables if there is no terminal.
const LogWidth = 120

const (
	gutter    = "  " // between columns
	widestKey = 24   // in a table that doesn't fit; a longer name gets a line of its own
)

// Text returns the table's parts and its notes, each part after a blank line.
func (t Table) Text(width int) (text string) {
	for _, lines := range t.Parts(width, false) {
		text += "\n" + strings.Join(lines, "\n") + "\n"
	}
	for _, line := range layout.Fill(t.Notes, " · ", width) {
		text += escape.Terminal(line) + "\n"
	}
	return text
}

// Parts returns the lines of a table, beginning with its head. Columns beyond the width continue in another part, which repeats the keys.
// Unless all columns are asked for, extra ones make room for the others, and never begin a part.
func (t Table) Parts(width int, all bool) (parts [][]string) {
	if len(t.Rows) == 0 {
		return nil
	}
	widths := t.widths()
	used := func(from, to int) (sum int) {
		for _, w := range widths[from:to] {
			sum += w + len(gutter)
		}
		return sum
	}
	keys, needed := t.count(func(c Column) bool { return c.Key }), t.count(func(c Column) bool { return !c.Extra })
	if extra := t.lastExtraBefore(needed); extra >= 0 && !all && used(0, needed)-len(gutter) > width {
		return t.Select(func(i int) bool { return i != extra }).Parts(width, all)
	}
	for i := 0; i < keys && used(0, needed)-len(gutter) > width; i++ {
		widths[i] = min(widths[i], max(widestKey, layout.Width(t.Columns[i].Name)))
	}
	for from, to := keys, 0; to == 0 || from < needed || all && from < len(widths); from = to {
		to = min(from+1, len(widths))
		for to < len(widths) && used(0, keys)+used(from, to+1)-len(gutter) <= width {
			to++
		}
		part := t.Select(func(i int) bool { return i < keys || from <= i && i < to })
		parts = append(parts, part.lines(slices.Concat(widths[:keys], widths[from:to]), keys))
	}
	return parts
}

// count returns the position after the last column of a kind.
func (t Table) count(kind func(Column) bool) (n int) {
	for i, column := range t.Columns {
		if kind(column) {
			n = i + 1
		}
	}
	return n
}

// lastExtraBefore returns the position of the last extra column before another, or -1.
func (t Table) lastExtraBefore(end int) int {
	for i := end - 1; i >= 0; i-- {
		if t.Columns[i].Extra {
			return i
		}
	}
	return -1
}

func (t Table) widths() []int {
	widths := make([]int, len(t.Columns))
	for i, column := range t.Columns {
		widths[i] = layout.Width(escape.Terminal(column.Name))
		for _, row := range t.Rows {
			widths[i] = max(widths[i], layout.Width(escape.Terminal(row[i].Text)))
		}
	}
	return widths
}

// lines lays out the head and the rows. A row leaves out the first keys that it shares with the one above, but never its last.
func (t Table) lines(widths []int, keys int) (lines []string) {
	var head []Cell
	for _, column := range t.Columns {
		head = append(head, Cell{Text: column.Name})
	}
	for n, row := range slices.Concat([][]Cell{head}, t.Rows) {
		line, shared := "", n > 1
		for i, cell := range row {
			text := escape.Terminal(cell.Text)
			shared = shared && i < keys-1 && cell.Text == t.Rows[n-2][i].Text
			if shared {
				text = ""
			}
			switch spare := widths[i] - layout.Width(text); {
			case spare < 0:
				lines = append(lines, line+text)
				line = strings.Repeat(" ", layout.Width(line)+widths[i]) + gutter
			case t.Columns[i].Text:
				line += text + strings.Repeat(" ", spare) + gutter
			default:
				line += strings.Repeat(" ", spare) + text + gutter
			}
		}
		lines = append(lines, strings.TrimRight(line, " "))
	}
	return lines
}
