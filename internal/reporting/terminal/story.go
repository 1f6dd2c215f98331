package terminal

import (
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
)

// quoteColumns is how much of a step's quote is shown. The report has more.
const quoteColumns = 100

// story shows the steps that led to a simulated violation.
func (b *block) story() {
	if len(b.s.Steps) == 0 {
		return
	}
	wide := 0
	for _, s := range b.s.Steps {
		wide = max(wide, layout.Width(story.When(s.At)))
	}
	label, indent := "story", labelColumns+wide+2
	for _, s := range b.s.Steps {
		when := story.When(s.At)
		when = strings.Repeat(" ", wide-layout.Width(when)) + when
		b.text.WriteString(b.style.wrap("  "+b.style.paint(pad(label, 9)+" "+when, dim)+"  "+escape.Terminal(s.Text()), indent) + "\n")
		if s.Quote != "" {
			b.text.WriteString(b.style.wrap(strings.Repeat(" ", indent)+b.style.paint(verdict.ClipLine(s.Quote, quoteColumns), dim), indent) + "\n")
		}
		label = ""
	}
	b.line("")
}
