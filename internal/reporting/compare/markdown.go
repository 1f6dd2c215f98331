package compare

import (
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/table"
)

// WriteMarkdown writes the comparison for a step summary, or for a comment on a pull request.
func WriteMarkdown(w io.Writer, c *Comparison) error {
	judged := table.Table{Columns: slices.Concat(table.Words("claim", "result"), table.Numbers("change", "95 % interval"), table.Words(""))}
	for _, j := range c.Claims {
		judged.Add(j.Expr, j.Verdict.String(), j.ShowChange(), j.ShowInterval(), j.Why)
	}
	text := fmt.Sprintf("## %s\n\n%s\n\n%s\n\n", c.Word(), escape.Markdown(c.Reason), escape.Markdown(c.subject()+" · "+c.heading()))
	text += c.table().Markdown(math.MaxInt) + judged.Markdown(math.MaxInt)
	for _, e := range c.Explanations {
		causes := table.Table{Columns: append(table.Numbers(e.Title()), table.Words("function", "")...)}
		for _, cause := range e.Causes {
			causes.Add(showShare(cause.Share), work.ShortName(cause.Function), Describe(cause))
		}
		text += causes.Markdown(math.MaxInt)
	}
	for _, warning := range c.Warnings {
		text += "Warning: " + escape.Markdown(warning) + "\n\n"
	}
	_, err := io.WriteString(w, text)
	return err
}
