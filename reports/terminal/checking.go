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

// Show says that some of the operations have been read.
func (c *Checking) Show(ops, of int) {
	now := time.Now()
	if ops >= of && !c.drawn || ops < of && now.Before(c.next) {
		return
	}
	share := float64(ops) / float64(of)
	if !c.style.TTY {
		c.next = now.Add(lineEvery)
		fmt.Fprintf(c.w, "checking: %d%% of %s operations\n", int(100*share), claims.Thousands(int64(of)))
		return
	}
	c.next, c.drawn = now.Add(barEvery), true
	line := fmt.Sprintf("checking  %s  %d%%", bar(share, c.style), int(100*share))
	if !c.style.narrow() {
		line += fmt.Sprintf(" of %s operations", claims.Thousands(int64(of)))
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
