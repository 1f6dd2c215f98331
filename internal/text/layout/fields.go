package layout

import (
	"slices"
	"strings"
)

// Verbatim is the label of a row that is a line of code. It isn't shown, and a line that is too long is cut off.
const Verbatim = " "

// Fields lays out rows of a label and a text. It wraps each text within its column, so that lines have at most width
// columns; 0 = any number. Words stay whole, and so do the texts with some labels, such as commands to be copied.
func Fields(rows [][]string, indent string, width int, whole ...string) string {
	labels := 0
	for _, row := range rows {
		labels = max(labels, Width(row[0]))
	}
	const narrowest = 20
	room := max(narrowest, width-len(indent)-labels-2)
	var cells [][]string
	for _, row := range rows {
		label, lines := row[0], []string{row[1]}
		switch {
		case width == 0 || slices.Contains(whole, label):
		case label != Verbatim:
			lines = wrapped(row[1], room)
		default:
			lines[0] = Truncate(row[1], room, "…")
		}
		for _, line := range lines {
			cells, label = append(cells, []string{indent + label, line}), ""
		}
	}
	return Columns(cells)
}

func wrapped(text string, room int) (lines []string) {
	for paragraph := range strings.SplitSeq(text, "\n") {
		line := ""
		for word := range strings.SplitAfterSeq(paragraph, " ") {
			if line != "" && Width(line+strings.TrimSuffix(word, " ")) > room {
				lines, line = append(lines, line), ""
			}
			line += word
		}
		lines = append(lines, line)
	}
	return lines
}

// IsWider reports whether any line of a text is longer than width.
func IsWider(text string, width int) bool {
	return slices.ContainsFunc(strings.Split(text, "\n"), func(line string) bool { return Width(line) > width })
}

// Fill joins as many parts in each line as fit.
func Fill(parts []string, separator string, width int) (lines []string) {
	for len(parts) > 0 {
		n := 1
		for n < len(parts) && Width(strings.Join(parts[:n+1], separator)) <= width {
			n++
		}
		lines, parts = append(lines, strings.Join(parts[:n], separator)), parts[n:]
	}
	return lines
}
