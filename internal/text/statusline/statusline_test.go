package statusline

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// show shows a line of progress each second for 100 seconds, with one piece of news, and returns the output.
func show(t *testing.T, mode string) string {
	var out strings.Builder
	synctest.Test(t, func(*testing.T) {
		l := Line{To: &out, Mode: mode, Width: 20}
		l.Begin()
		l.Update("starting", []string{"news\x1b[2J"}, nil)
		for range 100 {
			time.Sleep(time.Second)
			l.Show("a line that is longer than the terminal")
		}
		l.End()
	})
	return out.String()
}

func TestProgressTakesFewLines(t *testing.T) {
	for mode, want := range map[string]int{"tty": 1, "plain": 4, "none": 0} {
		out := show(t, mode)
		if lines := strings.Count(out, "\n"); lines != want || strings.Contains(out, "\x1b[2J") {
			t.Errorf("%s: got %d lines, want %d: %q", mode, lines, want, out)
		}
	}
}

func TestTheLineFitsIntoATerminal(t *testing.T) {
	for line := range strings.SplitSeq(show(t, "tty"), eraseLine) {
		if len(line) >= 20 && !strings.Contains(line, "news") {
			t.Errorf("%q would wrap", line)
		}
	}
}
