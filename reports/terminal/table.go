package terminal

import (
	"cmp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports/internal/result"
)

const (
	tableColumns = 120  // if there is no terminal
	gutter       = "  " // before each column
	widestKey    = 24   // in a table that doesn't fit; a longer name gets a line of its own
)

// figures writes a table. Columns that don't fit continue in another table below it, but a brief result leaves out the extra ones.
func (b *block) figures(t result.Table) {
	if len(t.Rows) == 0 {
		return
	}
	room, widths := cmp.Or(b.style.Width, tableColumns), columnWidths(t)
	if t.Columns[0].Key && lineWidth(t, widths, func(c result.Column) bool { return !c.Extra }) > room {
		widths[0] = min(widths[0], widestKey)
	}
	next := slices.IndexFunc(t.Columns, func(c result.Column) bool { return !c.Key })
	keys := next
	for next < len(t.Columns) && (b.style.Verbose || !t.Columns[next].Extra) {
		first, used := next, lineWidth(t, widths, func(c result.Column) bool { return c.Key })
		for next == first || next < len(t.Columns) && used+len(gutter)+widths[next] <= room {
			used += len(gutter) + widths[next]
			next++
		}
		b.gap()
		b.columns(t.Select(func(i int) bool { return i < keys || first <= i && i < next }), slices.Concat(widths[:keys], widths[first:next]))
	}
	for _, line := range fill(t.Notes, " · ", room-len(gutter)) {
		b.line("%s", gutter+b.style.paint(line, dim))
	}
}

func columnWidths(t result.Table) []int {
	widths := make([]int, len(t.Columns))
	for i, column := range t.Columns {
		widths[i] = visible(column.Name)
		for _, row := range t.Rows {
			widths[i] = max(widths[i], visible(escape.Terminal(row[i].Text)))
		}
	}
	return widths
}

// lineWidth returns how wide some of a table's columns are together.
func lineWidth(t result.Table, widths []int, counts func(result.Column) bool) (width int) {
	for i, column := range t.Columns {
		if counts(column) {
			width += len(gutter) + widths[i]
		}
	}
	return width
}

// columns writes the head and the rows of a table that fits. A row doesn't repeat the name of the one above it if it only has another phase.
func (b *block) columns(t result.Table, widths []int) {
	var head []result.Cell
	for _, column := range t.Columns {
		head = append(head, result.Cell{Text: column.Name})
	}
	b.cells(t, head, widths, dim)
	for n, row := range t.Rows {
		if n > 0 && t.Columns[1].Key && row[0] == t.Rows[n-1][0] {
			row = append([]result.Cell{{}}, row[1:]...)
		}
		b.cells(t, row, widths)
	}
}

func (b *block) cells(t result.Table, row []result.Cell, widths []int, codes ...string) {
	line := ""
	for i, cell := range row {
		text := escape.Terminal(cell.Text)
		blanks := strings.Repeat(" ", max(0, widths[i]-visible(text)))
		if cell.Alarm {
			text = b.style.paint(text, yellow)
		}
		switch {
		case visible(text) > widths[i]:
			b.line("%s", gutter+text)
			line += gutter + pad("", widths[i])
		case t.Columns[i].Text:
			line += gutter + text + blanks
		default:
			line += gutter + blanks + text
		}
	}
	b.line("%s", b.style.paint(strings.TrimRight(line, " "), codes...))
}
