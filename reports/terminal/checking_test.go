package terminal_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/reports/terminal"
)

// A long check has a bar that goes away, or a few lines. A short one shows nothing.
func TestChecking(t *testing.T) {
	for _, c := range []struct {
		style terminal.Style
		each  time.Duration
		want  string
	}{
		{terminal.Style{TTY: true}, 100 * time.Millisecond, ""},
		{terminal.Style{}, time.Second, ""},
		{terminal.Style{}, 8 * time.Second, "checking: 25% of 4,000 operations\nchecking: 75% of 4,000 operations\n"},
		{terminal.Style{TTY: true, Width: 40}, 400 * time.Millisecond, "|checking  ███████████░░░░  75%|checking  ███████████████  100%|"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			shown := terminal.NewChecking(&out, c.style)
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
