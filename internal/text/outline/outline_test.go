package outline

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/text/layout"
)

// Titles, messages, and code come from the store under test.
func TestTextsCannotAddMarkup(t *testing.T) {
	const hostile = "</details>\n# [link](x) ```"
	o := Outline{{Label: "FAIL", Title: hostile, Rows: [][]string{{"proof", hostile}, {"", hostile}, {layout.Verbatim, "```"}, {layout.Verbatim, "+x"}}}}
	text := o.Markdown("✗")
	if strings.Contains(text, "\n# ") || strings.Contains(text, " </details>") || strings.Contains(text, " [link]") || strings.Count(text, "```") != 2 {
		t.Errorf("got\n%s", text)
	}
}

func TestCommandsStayOnOneLine(t *testing.T) {
	long := strings.Repeat("word ", 30) + "end"
	for label, whole := range map[string]bool{"repeat": true, "proof": false} {
		text := Outline{{Label: "FAIL", Title: "title", Rows: [][]string{{label, long}}}}.Text(80)
		if strings.Contains(text, long) != whole {
			t.Errorf("got\n%s", text)
		}
	}
}
