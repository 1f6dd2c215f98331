package campaign

import (
	"io"

	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/reports"
)

// Outcome is the result of a campaign, in the forms that it has.
type Outcome struct {
	Exit     int
	Table    [][]string // for people; its columns are aligned
	Width    int        // limits the lines of the table and those above it; 0 = no limit
	Text     string     // follows the table
	Markdown string     // "" = the same as for people
	Document any        // for programs, as JSON; nil = the same as for people
	// Run is set instead of these forms if the result is that of one run, which has reports of its own.
	Run *reports.Summary
	// Problem says what is missing from the outcome, such as a file that couldn't be written. The rest holds even so.
	Problem error

	scope [][]string // stands above the table
}

// Write presents the outcome as "text", "markdown", or "json". Text can't steer a terminal, whatever a store or a file put into it.
func (o Outcome) Write(w io.Writer, format string) error {
	if format == "json" && o.Document != nil {
		return layout.JSON(w, o.Document)
	}
	text := layout.Fields(o.scope, "", o.Width) + o.table() + o.Text
	if format == "markdown" && o.Markdown != "" {
		text = o.Markdown
	}
	_, err := io.WriteString(escape.Lines(w), text)
	return err
}

// table lays out the table. If that is too wide, the last column is wrapped below the others.
func (o Outcome) table() string {
	text := layout.Columns(o.Table)
	if o.Width == 0 || !layout.IsWider(text, o.Width) {
		return text
	}
	text = ""
	for _, row := range o.Table {
		last := len(row) - 1
		text += layout.Columns([][]string{row[:last]})
		if row[last] != "" {
			text += layout.Fields([][]string{{"", row[last]}}, " ", o.Width)
		}
	}
	return text
}

// Mark is the sign in front of a line about something that ended with an exit code.
func Mark(exit int) string {
	switch exit {
	case reports.ExitPass:
		return "✓"
	case reports.ExitUnknown, reports.ExitInterrupt, reports.ExitTerminated:
		return "?"
	}
	return "✗"
}

// Tick is the sign in front of a line about something that either succeeded or didn't.
func Tick(ok bool) string {
	if ok {
		return "✓"
	}
	return "✗"
}
