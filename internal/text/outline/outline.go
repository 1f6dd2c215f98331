// Package outline renders a result that consists of titled lists of facts, for a terminal and as Markdown.
package outline

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
)

// Outline is a result. Its first section has the verdict.
type Outline []Section

// Section is a heading with its facts.
type Section struct {
	Label, Title string // "" = the section has no heading
	// Rows have a label and a text each. A row without a label continues the one above, and one with layout.Verbatim is a line of code.
	Rows [][]string
}

// copied lists the labels of commands and paths, which must stay as they are.
var copied = []string{"repeat", "continue", "report", "test", "details", "scenario", "compared", "Go test"}

// Text returns the outline for a terminal with some columns; 0 = any number. Sections that are only headings form one list.
func (o Outline) Text(width int) string {
	var b strings.Builder
	for i, s := range o {
		if i == 1 || i > 1 && len(s.Rows)+len(o[i-1].Rows) > 0 {
			b.WriteString("\n")
		}
		indent := ""
		if s.Label != "" {
			indent = "  "
			b.WriteString(layout.Fields([][]string{{s.Label, s.Title}}, "", width))
		}
		b.WriteString(layout.Fields(s.Rows, indent, width, copied...))
	}
	return b.String()
}

// Markdown returns the outline for the summary of a CI job. The mark stands before the verdict.
func (o Outline) Markdown(mark string) string {
	text := fmt.Sprintf("### %s %s: %s\n%s", mark, o[0].Label, escape.Markdown(o[0].Title), List(o[0].Rows))
	for _, s := range o[1:] {
		heading := "---"
		if s.Label != "" {
			heading = "**" + escape.Markdown(s.Label+": "+s.Title) + "**"
		}
		text += "\n" + heading + "\n" + List(s.Rows)
	}
	return text
}

// List returns rows as a list in Markdown.
func List(rows [][]string) string {
	var b strings.Builder
	for _, row := range rows {
		switch label, text := row[0], row[1]; {
		case label == layout.Verbatim:
			fmt.Fprintf(&b, "  ```diff\n  %s\n  ```\n", escape.Fenced(text))
		case label == "":
			fmt.Fprintf(&b, "  <br>%s\n", escape.Markdown(text))
		case slices.Contains(copied, label):
			fmt.Fprintf(&b, "- %s: %s\n", label, escape.Code(text))
		default:
			fmt.Fprintf(&b, "- %s: %s\n", escape.Markdown(label), escape.Markdown(text))
		}
	}
	return strings.ReplaceAll(b.String(), "  ```\n  ```diff\n", "") // adjacent lines of code share a block
}
