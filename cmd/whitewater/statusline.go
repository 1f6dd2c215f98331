package main

import (
	"cmp"

	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/internal/text/statusline"
)

// statusLine returns the line of progress for a command with many runs.
func (a *app) statusLine(r *running) *statusline.Line {
	style := terminal.Detect(a.err, r.out.color.value, a.getenv)
	d := &statusline.Line{To: a.err, Mode: r.progress.value, Width: style.Width}
	switch {
	case *r.quiet:
		d.Mode = "none"
	case d.Mode == "auto" && style.TTY:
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
