package terminal

import (
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/whitewater-kv/whitewater/internal/text/layout"
)

// Style says how to write to a terminal, or to something that is none.
type Style struct {
	Color   bool
	TTY     bool // the cursor can be moved: lines can be redrawn
	Width   int  // columns; 0 = as wide as it likes
	Verbose bool // a result shows all rows and columns, and further details
}

// Detect finds out what an output is. mode is "auto", "always" or "never"; NO_COLOR and TERM=dumb are honoured
// (no-color.org: any value but the empty one).
func Detect(w io.Writer, mode string, getenv func(string) string) Style {
	file, ok := w.(*os.File)
	var s Style
	if ok && term.IsTerminal(int(file.Fd())) {
		s.TTY = getenv("TERM") != "dumb"
		if width, _, err := term.GetSize(int(file.Fd())); err == nil {
			s.Width = width
		}
	}
	switch mode {
	case "always":
		s.Color = true
	case "never":
	default:
		s.Color = s.TTY && getenv("NO_COLOR") == ""
	}
	return s
}

// The select-graphic-rendition codes in use: sixteen colours, which every theme keeps readable.
const (
	bold   = "1"
	dim    = "2"
	red    = "31"
	green  = "32"
	yellow = "33"
	blue   = "34"
	cyan   = "36"
)

// narrow reports whether the live block has no room for all its figures.
func (s Style) narrow() bool { return s.Width > 0 && s.Width < 72 }

// paint colours a text, if the style has colour.
func (s Style) paint(text string, codes ...string) string {
	if !s.Color || text == "" || len(codes) == 0 {
		return text
	}
	return "\x1b[" + strings.Join(codes, ";") + "m" + text + "\x1b[0m"
}

// pad fills a text up to a width in columns.
func pad(text string, width int) string { return layout.Pad(text, width) }

// wrap breaks a line at spaces where it is wider than the style, and sets what follows in by so many columns. Colours
// take no room. A word that is too wide alone stays whole.
func (s Style) wrap(line string, indent int) string {
	if s.Width <= 0 {
		return line
	}
	var out strings.Builder
	columns, room := 0, max(s.Width, indent+20)
	for i, word := range phrases(line) {
		wide := layout.Width(strings.TrimRight(word, " "))
		if i > 0 && columns+wide > room && columns > indent {
			out.WriteString("\n" + strings.Repeat(" ", indent))
			columns = indent
		}
		out.WriteString(word)
		columns += layout.Width(word)
	}
	return out.String()
}

// phrases are a line's words with the spaces after them. A number and its unit are one.
func phrases(line string) (all []string) {
	for _, word := range strings.SplitAfter(line, " ") {
		switch strings.TrimRight(word, " ,)") {
		case "h", "s", "ms", "µs", "ns", "%", "ops", "…", "–":
			if n := len(all); n > 0 {
				all[n-1] += word
				continue
			}
		}
		all = append(all, word)
	}
	return all
}

// clip cuts a line at the style's width, colours not counted.
func (s Style) clip(line string) string {
	if s.Width <= 0 {
		return line
	}
	var out strings.Builder
	columns, escape := 0, false
	for _, r := range line {
		switch {
		case r == '\x1b':
			escape = true
		case escape:
			escape = r != 'm'
		default:
			if columns == s.Width {
				if s.Color {
					out.WriteString("\x1b[0m")
				}
				return out.String()
			}
			columns++
		}
		out.WriteRune(r)
	}
	return out.String()
}
