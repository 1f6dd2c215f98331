package crash

import (
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// An exit by a signal keeps a crash report, but doesn't take a routine line for one.
func TestLastWordsOfASignal(t *testing.T) {
	const segfault, report = "signal: segmentation fault", "Fatal Python error: Segmentation fault"
	for _, c := range []struct{ status, line, kind, message string }{
		{segfault, report, lastwords.Runtime, report},
		{segfault, "compacting", Exit, ""},
		{segfault, "WARNING: DATA RACE", Exit, ""},
		{Killed, report, lastwords.Runtime, report},
		{Killed, "compacting", Exit, ""},
		{"exit status 1", "bad vote", Exit, "bad vote"},
	} {
		got := AtExit(history.Exit{Status: c.status, Tail: []string{c.line}})
		if got.Kind != c.kind || got.Words.Message != c.message {
			t.Errorf("%s after %q: %s with %q, want %s with %q", c.status, c.line, got.Kind, got.Words.Message, c.kind, c.message)
		}
	}
}
