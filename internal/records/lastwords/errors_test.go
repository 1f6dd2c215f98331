package lastwords

import (
	"testing"
)

func TestOnlyErrorLinesHaveAnError(t *testing.T) {
	for line, want := range map[string]string{
		`{"level":"error","msg":"apply failed"}`:           "apply failed",
		`{"level":"info","msg":"no error"}`:                "",
		"E0102 15:04:05.000000 1 raft.go:12] apply failed": "apply failed",
		"2020-01-02 15:04:05.000000 E | apply failed":      "apply failed",
		"started": "",
	} {
		if got := Error(line); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestClippingKeepsCharactersWhole(t *testing.T) {
	for limit, want := range []string{"…", "a…", "a…", "aé…", "aéb"} {
		if got := clip("aéb", limit); got != want {
			t.Errorf("%d bytes: got %q, want %q", limit, got, want)
		}
	}
}
