package main

import (
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign/hunt"
	"github.com/whitewater-kv/whitewater/internal/escape"
	"github.com/whitewater-kv/whitewater/reports/terminal"
)

// huntDisplay shows a hunt's news, and its progress: in place on a terminal, and now and then in a log.
type huntDisplay struct {
	to           io.Writer
	mode         string // "tty", "plain", "json", or "none"
	began, shown time.Time
}

// huntLogEvery is the least time between two lines of progress in a log.
const huntLogEvery = 30 * time.Second

// eraseLine is the terminal's command to empty the current line.
const eraseLine = "\r\x1b[K"

func (a *app) huntDisplay(r *running) *huntDisplay {
	d := &huntDisplay{to: a.err, mode: r.progress.value, began: time.Now()}
	switch {
	case *r.quiet:
		d.mode = "none"
	case d.mode == "auto" && terminal.Detect(a.err, r.out.color.value, a.getenv).TTY:
		d.mode = "tty"
	case d.mode == "auto":
		d.mode = "plain"
	}
	return d
}

func (d *huntDisplay) begin(target string, p hunt.Progress) {
	if d.mode != "tty" && d.mode != "plain" {
		return
	}
	if p.Simulated {
		target += ", simulated"
	}
	fmt.Fprintf(d.to, "%s · hunt · %s · seed %d\n", program(), target, p.Seed)
	if p.Runs > 0 {
		fmt.Fprintf(d.to, "continuing after %s\n", p)
	}
	d.shown = time.Now()
}

func (d *huntDisplay) show(p hunt.Progress, news []string) {
	elapsed := time.Since(d.began).Round(time.Second)
	switch d.mode {
	case "none":
		return
	case "json":
		_ = json.NewEncoder(d.to).Encode(struct { // a hunt doesn't need its display
			hunt.Progress
			News []string `json:"news,omitempty"`
		}{p, news})
		return
	}
	d.end()
	for _, line := range news {
		fmt.Fprintf(d.to, "%8v  %s\n", elapsed, escape.Terminal(line))
	}
	if d.mode == "tty" {
		fmt.Fprintf(d.to, "%8v  %s", elapsed, p)
	} else if time.Since(d.shown) >= huntLogEvery {
		fmt.Fprintf(d.to, "%8v  %s\n", elapsed, p)
		d.shown = time.Now()
	}
}

// end removes the line of progress from a terminal.
func (d *huntDisplay) end() {
	if d.mode == "tty" {
		fmt.Fprint(d.to, eraseLine)
	}
}
