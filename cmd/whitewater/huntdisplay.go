package main

import (
	"cmp"

	"github.com/whitewater-kv/whitewater/harness/campaign/hunt"
	"github.com/whitewater-kv/whitewater/reports/terminal"
)

func (a *app) huntDisplay(r *running) *hunt.Display {
	d := &hunt.Display{To: a.err, Mode: r.progress.value}
	switch {
	case *r.quiet:
		d.Mode = "none"
	case d.Mode == "auto" && terminal.Detect(a.err, r.out.color.value, a.getenv).TTY:
		d.Mode = "tty"
	case d.Mode == "auto":
		d.Mode = "plain"
	}
	return d
}

// layout says whether the result of a hunt or a comparison is verbose, and how wide it is.
func (a *app) layout(r *running) (verbose bool, width int) {
	const inLogs, widest = 80, 100
	return *r.out.verbose, min(widest, cmp.Or(terminal.Detect(a.out, r.out.color.value, a.getenv).Width, inLogs))
}
