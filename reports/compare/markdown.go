package compare

import (
	"fmt"
	"io"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

// WriteMarkdown writes the comparison for a step summary, or for a comment on a pull request.
func WriteMarkdown(w io.Writer, c *Comparison) error {
	var b strings.Builder
	row := func(cells ...string) {
		for _, cell := range cells {
			b.WriteString("| " + escape.Markdown(cell) + " ")
		}
		b.WriteString("|\n")
	}
	fmt.Fprintf(&b, "## %s\n\n%s\n\n%s\n\n", c.Word(), escape.Markdown(c.Reason), escape.Markdown(c.subject()+" · "+c.heading()))
	for i, cells := range c.table() {
		if row(cells...); i == 0 {
			b.WriteString("|---|--:|--:|--:|--:|--:|---|\n")
		}
	}
	for i, j := range c.Claims {
		if i == 0 {
			b.WriteString("\n| claim | result | change | 95 % interval | |\n|---|---|--:|--:|---|\n")
		}
		row(j.Expr, j.Verdict.String(), j.ShowChange(), j.ShowInterval(), j.Why)
	}
	for _, e := range c.Explanations {
		b.WriteString("\n")
		row(e.Title(), "function", "")
		b.WriteString("|--:|---|---|\n")
		for _, cause := range e.Causes {
			row(showShare(cause.Share), work.ShortName(cause.Function), Describe(cause))
		}
	}
	for _, warning := range c.Warnings {
		b.WriteString("\nWarning: " + escape.Markdown(warning) + "\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}
