package terminal

import (
	"fmt"
	"io"
	"time"

	"github.com/whitewater-kv/whitewater/reports/claims"
)

// Checking shows how far the check of a long history is: as a bar on a terminal, and otherwise as a line now and then. It shows nothing
// of a check that is soon over.
type Checking struct {
	w     io.Writer
	style Style
	next  time.Time
	drawn bool
}

// When the first progress is shown, and then how often.
const (
	barAfter, barEvery   = time.Second, 200 * time.Millisecond
	lineAfter, lineEvery = 5 * time.Second, 15 * time.Second
)

// NewChecking returns the display for a check that begins now.
func NewChecking(w io.Writer, style Style) *Checking {
	c := &Checking{w: w, style: style, next: time.Now().Add(lineAfter)}
	if style.TTY {
		c.next = time.Now().Add(barAfter)
	}
	return c
}

// Reading says that some of the history has been read, which comes before the checks.
func (c *Checking) Reading(bytes, of int64) {
	c.show("reading", bytes, of, "the history")
}

// Show says that some of the operations have been checked.
func (c *Checking) Show(ops, of int) {
	c.show("checking", int64(ops), int64(of), claims.Thousands(int64(of))+" operations")
}

func (c *Checking) show(verb string, done, of int64, what string) {
	now := time.Now()
	if done >= of && !c.drawn || done < of && now.Before(c.next) {
		return
	}
	share := min(1, float64(done)/float64(of))
	if !c.style.TTY {
		c.next = now.Add(lineEvery)
		fmt.Fprintf(c.w, "%s: %d%% of %s\n", verb, int(100*share), what)
		return
	}
	c.next, c.drawn = now.Add(barEvery), true
	line := fmt.Sprintf("%-8s  %s  %d%%", verb, bar(share, c.style), int(100*share))
	if !c.style.narrow() {
		line += " of " + what
	}
	fmt.Fprint(c.w, clearLine+line)
}

const clearLine = "\r\x1b[K"

// Close removes the bar.
func (c *Checking) Close() {
	if c.drawn {
		fmt.Fprint(c.w, clearLine)
	}
	c.drawn = false
}
