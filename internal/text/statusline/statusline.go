// Package statusline shows the progress of a long command as one line: in place on a terminal, and now and then in a log.
package statusline

import (
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
)

// Line is such a line. Begin must be called first.
type Line struct {
	To    io.Writer
	Mode  string // "tty", "plain", "json", or "none"
	Width int    // of the terminal; 0 = not known

	began, shown time.Time
}

// logEvery is the shortest time between two lines of progress in a log.
const logEvery = 30 * time.Second

// eraseLine is the terminal's command to empty the current line.
const eraseLine = "\r\x1b[K"

// Begin starts the clock, and writes some lines for people.
func (l *Line) Begin(lines ...string) {
	l.began, l.shown = time.Now(), time.Now()
	if l.Mode != "tty" && l.Mode != "plain" {
		return
	}
	for _, line := range lines {
		fmt.Fprintln(l.To, line)
	}
}

// Show replaces the line with some text.
func (l *Line) Show(progress string) {
	l.Update(progress, nil, map[string]string{"progress": progress})
}

// Update replaces the line, and writes a line that stays for each piece of news. Programs get the document instead.
func (l *Line) Update(progress string, news []string, document any) {
	switch l.Mode {
	case "none":
		return
	case "json":
		_ = json.NewEncoder(l.To).Encode(document) // a command doesn't need its display
		return
	}
	l.End()
	elapsed := time.Since(l.began).Round(time.Second)
	for _, line := range news {
		fmt.Fprintf(l.To, "%8v  %s\n", elapsed, escape.Terminal(line))
	}
	text := fmt.Sprintf("%8v  %s", elapsed, escape.Terminal(progress))
	switch {
	case l.Mode == "tty" && l.Width > 1: // a line that wraps can't be erased
		fmt.Fprint(l.To, layout.Truncate(text, l.Width-1, ""))
	case l.Mode == "tty":
		fmt.Fprint(l.To, text)
	case time.Since(l.shown) >= logEvery:
		fmt.Fprintln(l.To, text)
		l.shown = time.Now()
	}
}

// End removes the line from a terminal.
func (l *Line) End() {
	if l.Mode == "tty" {
		fmt.Fprint(l.To, eraseLine)
	}
}
