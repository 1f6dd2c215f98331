package terminal

import (
	"strings"

	"github.com/whitewater-kv/whitewater/reports/summary"
)

// A result should fit on a screen of this size. The histogram takes the lines that are left, within limits.
const (
	screenLines, screenColumns = 30, 100
	leastBars, mostBars        = 4, 8
)

// charts says how much room the charts of a result get.
type charts struct {
	bars       int // the most rows of the histogram; 0 = none
	noTimeline bool
}

// fitted returns the most generous layout of a result that fits the screen. It first shortens the histogram, then drops the blank
// lines, the histogram, and the timeline; it never drops a statement. A result that must scroll anyway keeps them, and so does a violation.
func fitted(s *summary.Summary, style Style) string {
	var text string
	for bars := mostBars; bars >= leastBars; bars-- {
		text = result(s, style, charts{bars: bars})
		if style.Verbose || s.Headline() != nil || fits(text, style) {
			return text
		}
	}
	withoutHistogram, withoutCharts := result(s, style, charts{}), result(s, style, charts{noTimeline: true})
	for _, shorter := range []string{withoutBlankLines(text), withoutHistogram, withoutBlankLines(withoutHistogram), withoutBlankLines(withoutCharts)} {
		if fits(shorter, style) {
			return shorter
		}
	}
	return text
}

// fits counts rows as a terminal does, in which a long line takes several.
func fits(text string, style Style) bool {
	rows := 0
	for line := range strings.Lines(text) {
		rows += 1 + (visible(strings.TrimSuffix(line, "\n"))-1)/max(style.Width, screenColumns)
	}
	return rows <= screenLines
}

func withoutBlankLines(text string) string { return strings.ReplaceAll(text, "\n\n", "\n") }
