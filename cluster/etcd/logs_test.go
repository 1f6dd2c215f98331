package etcd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Lines of members' logs, each after its expected kind.
const logLines = `
panic   {"level":"panic","ts":"2026-11-26T10:00:00.000Z","msg":"tocommit(409) is out of range [lastIndex(404)]"}
panic   {"level":"dpanic","ts":"2026-11-26T10:00:00.000Z","msg":"odd"}
fatal   {"level":"fatal","ts":"2026-11-26T10:00:00.000Z","msg":"failed to save Raft hard state and entries"}
-       {"level":"error","ts":"2026-11-26T10:00:00.000Z","msg":"fatal error: only quoted"}
-       {"level":"info","ts":"2026-11-26T10:00:00.000Z","msg":"received signal; shutting down","signal":"terminated"}
panic   panic: runtime error: index out of range [5] with length 3
runtime fatal error: concurrent map writes
-       [signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x45d2a1]
runtime SIGABRT: abort
runtime unexpected fault address 0x7f3e5c000000
race    WARNING: DATA RACE
-       Found 1 data race(s)
panic   2026-11-26 10:00:00.000000 C | raft: tocommit(409) is out of range [lastIndex(404)]
-       2026-11-26 10:00:00.000000 I | raft: became leader at term 3
-       goroutine 1 [running]:
`

// logged returns the evidence in the log of member 8e9e05c52164694d.
func logged(t *testing.T, text string) (e history.Evidence) {
	t.Helper()
	var n node
	n.Dir = t.TempDir()
	n.member.Store(0x8e9e05c52164694d)
	if err := os.WriteFile(filepath.Join(n.Dir, logName), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	n.readLog(time.Date(2026, 11, 26, 10, 0, 0, 0, time.UTC), 0, &e)
	return e
}

func TestCrashLines(t *testing.T) {
	for line := range strings.Lines(strings.TrimSpace(logLines)) {
		class, text, _ := strings.Cut(strings.TrimSpace(line), " ")
		text = strings.TrimSpace(text)
		got := "-"
		if crashes := logged(t, text).Crashes; len(crashes) > 0 {
			got = crashes[0].Class
		}
		if got != class {
			t.Errorf("%s, want %s: %s", got, class, text)
		}
	}
}

// A whole log: only this member's leaderships count, and crashes have the time of the last line with a timestamp.
func TestReadLog(t *testing.T) {
	text := `{"level":"info","ts":"2026-11-26T10:00:01.500Z","msg":"8e9e05c52164694d became leader at term 2"}
{"level":"info","ts":"2026-11-26T10:00:02.000+0000","msg":"raft.node: 8e9e05c52164694d elected leader 91bc3c398fb3c146 at term 3"}
{"level":"info","ts":"2026-11-26T10:00:02.000+0000","msg":"91bc3c398fb3c146 became leader at term 3"}
{"level":"info","ts":"2026-11-26T10:00:03.250+0000","msg":"8e9e05c52164694d became leader at term 4"}
panic: runtime error
{"level":"info"` // torn
	e := logged(t, text)
	want := "[{1.5s 2} {3.25s 4}] [{3.25s panic panic: runtime error 5 true }] []"
	if got := fmt.Sprint(e.Leads, e.Crashes, e.Notes); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// All messages about a full disk are recognized.
func TestNoSpace(t *testing.T) {
	for _, line := range []string{
		`{"level":"fatal","error":"write data/member/wal/0.tmp: no space left on device"}`,
		`{"level":"error","msg":"writeAt failed, offset: 24576: %!w(*fs.PathError=&{write data/member/snap/db 28})"}`,
	} {
		if !noSpace.MatchString(line) {
			t.Errorf("not known: %s", line)
		}
	}
}
