package terminal_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
)

// A long check has a bar that goes away, or a few lines. A short one shows nothing.
func TestChecking(t *testing.T) {
	for _, c := range []struct {
		style         terminal.Style
		reading, each time.Duration
		want          string
	}{
		{terminal.Style{TTY: true}, 0, 100 * time.Millisecond, ""},
		{terminal.Style{}, 0, time.Second, ""},
		{terminal.Style{}, 0, 8 * time.Second, "checking: 25% of 4,000 operations\nchecking: 75% of 4,000 operations\n"},
		{terminal.Style{TTY: true, Width: 40}, 0, 400 * time.Millisecond, "|checking  ███████████░░░░  75%|checking  ███████████████  100%|"},
		{terminal.Style{}, 6 * time.Second, time.Second, "reading: 10% of the history\n"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			shown := terminal.NewChecking(&out, c.style)
			time.Sleep(c.reading)
			shown.Reading(1, 10)
			for ops := 1000; ops <= 4000; ops += 1000 {
				time.Sleep(c.each)
				shown.Show(ops, 4000)
			}
			shown.Close()
			if got := strings.ReplaceAll(out.String(), "\r\x1b[K", "|"); got != c.want {
				t.Errorf("%+v: %q, want %q", c.style, got, c.want)
			}
		})
	}
}
