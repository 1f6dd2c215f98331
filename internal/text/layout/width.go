package layout

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Width returns how many columns a text takes in a terminal. Colours take none, and wide characters take two.
func Width(text string) int { return ansi.StringWidth(text) }

// Pad adds spaces to a text until it is width columns wide.
func Pad(text string, width int) string { return text + strings.Repeat(" ", max(0, width-Width(text))) }

// Truncate shortens a text to width columns, including the tail that marks the cut.
func Truncate(text string, width int, tail string) string { return ansi.Truncate(text, width, tail) }
