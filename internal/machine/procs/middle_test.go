package procs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Whatever is left out of a log has been searched, or the log says that something is missing.
func TestAShortenedLogKeepsItsCrashes(t *testing.T) {
	const report = "2027-01-02T03:04:05Z applying\npanic: lost entry 7\n\ngoroutine 1 [running]:\nmain.apply()\n"
	chatter := func(bytes int) string { return strings.Repeat(strings.Repeat("x", 1023)+"\n", bytes/1024) }
	for _, c := range []struct {
		about, log string
		want       []string
	}{
		{"no crash", chatter(3 * keptBytes), nil},
		{"in the middle", chatter(keptBytes+1<<20) + report + chatter(2*keptBytes), []string{"applying\npanic: lost entry 7\n", "main.apply()\n"}},
		{"across the cut", chatter(keptBytes-1024) + strings.Repeat("y", 1020) + "\npanic: lost entry 7\n" + chatter(2*keptBytes), []string{"\npanic: lost entry 7\n"}},
		{"too many", chatter(keptBytes) + strings.Repeat(report+chatter(1<<18), 16) + chatter(2*keptBytes), []string{"panic: lost", LostOutput}},
	} {
		path := filepath.Join(t.TempDir(), "log")
		for _, text := range []string{c.log, chatter(keptBytes)} { // the second shortening must keep what the first one has
			file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
			if err != nil {
				t.Fatal(err)
			}
			file.WriteString(text)
			file.Close()
			WatchLog(path, 0, 1).Close()
		}
		kept, _ := os.ReadFile(path)
		if !Shortened(path) || c.want == nil && int64(len(kept)) != shortBytes {
			t.Errorf("%s: %d bytes are left", c.about, len(kept))
		}
		for _, want := range c.want {
			if !strings.Contains(string(kept), want) {
				t.Errorf("%s: the log lacks %q", c.about, want)
			}
		}
	}
}
