package terminal

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// Preparing shows how far a step before the launch is: as a bar on a terminal, and otherwise as a line now and then.
type Preparing struct {
	W     io.Writer
	Style Style

	mu   sync.Mutex
	what string
	next time.Time // for the next line
}

// Show says that a part of a step is done. The bar is removed when all is. Several goroutines may call it.
func (p *Preparing) Show(what string, done, of int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	share := float64(done) / float64(max(1, of))
	switch {
	case p.Style.TTY && done >= of:
		fmt.Fprint(p.W, clearLine)
	case p.Style.TTY:
		fmt.Fprintf(p.W, "%s%s  %s  %d%%", clearLine, what, bar(share, p.Style), int(100*share))
	case what != p.what: // a step that is soon over needs no line
		p.what, p.next = what, time.Now().Add(barAfter)
	case time.Now().After(p.next):
		p.next = time.Now().Add(lineAfter)
		fmt.Fprintf(p.W, "%s: %d%%\n", what, int(100*share))
	}
}
