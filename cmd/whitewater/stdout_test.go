package main

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

type failingWriter struct{ err error }

func (w failingWriter) Write([]byte) (int, error) { return 0, w.err }

// A full disk behind the standard output is a problem of the environment, whether or not a command looks at the error. It hides no violation.
func TestFullOutput(t *testing.T) {
	t.Parallel()
	valid, stale := filepath.Join(t.TempDir(), "valid.txt"), filepath.Join(t.TempDir(), "stale.txt")
	for file, read := range map[string]string{valid: "1", stale: "absent"} {
		if err := os.WriteFile(file, []byte("p1 n1 [1ms 2ms] put x 1 -> ok\np1 n1 [3ms 4ms] get x -> "+read), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, test := range []struct {
		args []string
		want int
	}{
		{[]string{"version"}, 5},
		{[]string{"list", "faults"}, 5},
		{[]string{"report", valid, "-f", "junit"}, 5},
		{[]string{"check", valid, "--stream"}, 5},
		{[]string{"check", stale}, 1},
	} {
		var messages strings.Builder
		code := execute(test.args, app{out: failingWriter{syscall.ENOSPC}, err: &messages, getenv: func(string) string { return "" }})
		if code != test.want || !strings.Contains(messages.String(), "no space left") {
			t.Errorf("%v: exit code %d, want %d: %s", test.args, code, test.want, &messages)
		}
	}
}
