//go:build unix

package procs

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func mergedShell(t *testing.T, script string) *Process {
	t.Helper()
	dir := t.TempDir()
	p, err := Start(Command{Name: "sh", Path: "/bin/sh", Args: []string{"-c", script}, Env: os.Environ(), Dir: dir,
		Log: filepath.Join(dir, "log"), LogBytes: 1, WholeLines: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Kill(context.Background()) })
	return p
}

func TestStreamsKeepTheirLinesThroughAKill(t *testing.T) {
	p := mergedShell(t, `printf 'n1 is a '; printf 'panic: ' >&2; printf 'follower\nterm'; printf 'boom\nunfinished' >&2; exec sleep 600`)
	until(t, "all is written", func() bool { return slices.Contains(p.Tail(5), "unfinished") })
	if err := p.Kill(bounded(t)); err != nil {
		t.Fatal(err)
	}
	if log, err := os.ReadFile(p.log.path); string(log) != "n1 is a follower\npanic: boom\nterm\nunfinished\n" {
		t.Errorf("the log is %q, %v", log, err)
	}
	if left, _ := filepath.Glob(p.log.path + ".*"); len(left) > 0 {
		t.Errorf("left behind: %q", left)
	}
}

func TestMergedFloodKeepsTheReport(t *testing.T) {
	p := mergedShell(t, "yes middle | head -c 14000000; echo 'panic: boom' >&2")
	<-p.Done()
	if !Shortened(p.log.path) || !slices.Contains(p.Tail(2), "panic: boom") {
		t.Errorf("the log ends with %q", p.Tail(2))
	}
}

func TestSpoolIsReadAgainAfterItWasOverwritten(t *testing.T) {
	s := spool{path: filepath.Join(t.TempDir(), "spool"), limitBytes: defaultLogBytes}
	for _, text := range []string{"first\n", "a longer line\n", "short\n"} {
		if err := os.WriteFile(s.path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		err := s.read()
		if got := string(s.takeLines(false)); got != text || err != nil {
			t.Errorf("got %q, %v; want %q", got, err, text)
		}
	}
}

func TestSignalReportFollowsItsAssertion(t *testing.T) {
	lines := []string{"ready\n", "kv: log.c:3: append: Assertion `ok' failed.\n", "7:M 31 Dec 2026 12:00:00.000 # Redis 7.0.1 crashed by signal: 6\n"}
	if got := string(interleave([]byte(lines[0]+lines[2]), []byte(lines[1]))); got != strings.Join(lines, "") {
		t.Errorf("got %q", got)
	}
}
