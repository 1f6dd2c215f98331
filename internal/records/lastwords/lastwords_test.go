package lastwords

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// logs has the signature and the frames for each log in testdata.
var logs = map[string]struct{ signature, frames string }{
	"bbolt-assertion": {"assertion failed: page … already freed",
		"freelist.(*shared).Free bbolt.(*node).spill slices.SortFunc[...] bbolt.(*Bucket).spill bbolt.(*Tx).Commit"},
	"capnslog": {"etcdserver: recovering backend from snapshot error: failed to find database snapshot file (snap: snapshot file doesn't exist)",
		"etcdserver.NewServer"},
	"etcd-cut-off": {"tocommit(…) is out of range [lastIndex(…)]. Was the raft log corrupted, truncated, or lost?",
		"raft.(*raftLog).commitTo raft.(*raft).handleHeartbeat"},
	"go-fatal-error": {"sync: unlock of unlocked mutex in main.main", "main.main.func1 main.(*store).apply main.main"},
	"go-nil-pointer": {"runtime error: invalid memory address or nil pointer dereference in main.(*store).get",
		"main.(*store).get main.main.func1 main.(*store).apply main.main"},
	"go-no-thread": {"newosproc", ""},
	"go-race":      {"data race between store.(*Store).Get and store.(*Store).Put", "store.(*Store).Put"},
	"hclog":        {"raft: failed to restore snapshot: unexpected EOF", ""},
	"http-handler": {"value of … bytes doesn't fit into a log entry", "main.(*store).persist main.(*store).ServeHTTP"},
	"java":         {"java.lang.IllegalStateException: gap at … in SegmentLog.append", "SegmentLog.append Server.main"},
	"klog":         {"lease … has no owner", ""},
	"log-fatal":    {"open …: no such file or directory", ""},
	"logrus-color": {"cannot join the cluster: dial tcp …: connect: connection refused", ""},
	"logrus-json":  {"replay failed: read …: input/output error", ""},
	"logrus-text":  {"cannot join the cluster: dial tcp …: connect: connection refused", ""},
	"nats":         {"Can't start JetStream: stream … of … is corrupt after …", ""},
	"python":       {"KeyError: … in store.apply", "store.apply server.<module>"},
	"raft-logger": {"applied(…) is out of range [prevApplied(…), committed(…)]",
		"raft.(*raftLog).appliedTo raft.newRaft raft.NewRawNode main.main.func1 main.(*store).apply"},
	"rust":           {"called `Option::unwrap()` on a `None` value in kv::log::Log::term", "kv::log::Log::term kv::node::run::{{closure}}"},
	"rust-old":       {"commit index … is beyond the log", ""},
	"slog-error":     {"can't load the snapshot: open …: no such file or directory", ""},
	"unknown-format": {"bad checksum in block …", ""},
	"zap-console-panic": {"failed to recover v3 backend from snapshot: open …: no such file or directory",
		"main.main.func1 main.(*store).apply main.main"},
	"zap-wrapped-panic": {"runtime error: invalid memory address or nil pointer dereference in lease.(*lessor).Revoke",
		"lease.(*lessor).Revoke schedule.(*fifo).executeJob"},
	"zap-json-fatal": {"failed to open the log: open …: no such file or directory", "main.main.func1 main.(*store).apply main.main"},
	"zap-json-panic": {"failed to recover v3 backend from snapshot: open …: no such file or directory",
		"main.main.func1 main.(*store).apply main.main"},
}

func read(t testing.TB, name string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name+".log"))
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

// The words are the same in a log, after a long routine, and in the excerpt.
func TestLogs(t *testing.T) {
	routine := slices.Repeat([]string{`{"level":"info","ts":"2026-11-26T10:00:00.000Z","msg":"no panic: all is well"}`}, 100)
	for name, want := range logs {
		t.Run(name, func(t *testing.T) {
			w := Of(read(t, name))
			if got := w.Signature(); got != want.signature {
				t.Errorf("signature %q, want %q", got, want.signature)
			}
			if got := strings.Join(w.Frames, " "); got != want.frames {
				t.Errorf("frames %q, want %q", got, want.frames)
			}
			long := slices.Concat(routine, read(t, name))
			for _, lines := range [][]string{long, Excerpt(long), {strings.Join(long, "\n")}} {
				if got := Of(lines); !reflect.DeepEqual(got, w) {
					t.Errorf("in %d lines: %q, want %q", len(lines), got, w)
				}
			}
		})
	}
}

func TestMessageKeepsTheDetails(t *testing.T) {
	want := "failed to recover v3 backend from snapshot: open data/member/snap/0000000000000007.snap.db: no such file or directory"
	if got := Of(read(t, "zap-json-panic")).Message; got != want {
		t.Errorf("got %q", got)
	}
	if w := Of(nil); w.Message != "" || w.Signature() != "" {
		t.Errorf("of an empty log: %q", w)
	}
	if w := Of([]string{"level=info msg=compacted"}); w.Message != "" {
		t.Errorf("of a routine message: %q", w)
	}
}

// The excerpt has the cause and the top of the stack, however many goroutines follow.
func TestExcerpt(t *testing.T) {
	lines := read(t, "go-nil-pointer")
	top := slices.Clone(lines)
	for i := range 1000 {
		lines = append(lines, fmt.Sprintf("goroutine %d [select]:", i+2), "main.wait()", "\tkv/main.go:3 +0x1")
	}
	if got := Excerpt(lines); !slices.Equal(got, top) {
		t.Errorf("got %q", got)
	}
	if lines := read(t, "go-no-thread"); !slices.Equal(Excerpt(lines), lines) {
		t.Errorf("got %q", Excerpt(lines))
	}
}

// A server that went on working after an exception didn't exit because of it.
func TestSurvivedException(t *testing.T) {
	lines := slices.Concat(read(t, "python"), slices.Repeat([]string{"2026-11-26 10:00:00,000 INFO served"}, 20), []string{"bad vote"})
	if got := Of(lines).Message; got != "bad vote" {
		t.Errorf("got %q", got)
	}
}

// The messages in one row are of one bug, and those in different rows are not.
func TestSignatures(t *testing.T) {
	seen := map[string]bool{}
	for _, bug := range [][]Words{
		{{Message: "member 8e9e05c52164694d is unknown to n1"}, {Message: "member abcdefabcdefabcd is unknown to n12"}, {Message: "member 7 is unknown to n2"}},
		{{Message: `key "a" has no revision -1`}, {Message: `key "b \" c" has no revision 12`}},
		{{Message: "voters [1 2] have no quorum"}, {Message: "voters [a1 2b 3] have no quorum"}},
		{{Message: "get http://localhost:2380/members: no answer in 1.5s"}, {Message: "get https://10.0.0.2:1/x: no answer in 20µs"}},
		{{Message: "cannot read /tmp/run-a/wal: bad crc32"}, {Message: "cannot read ./data: bad crc32"}},
		{{Message: "cannot read /tmp/run-a/wal: input/output error"}},
		{{Message: "runtime error: index out of range [5] with length 3", Frames: []string{"a.F.func1", "a.G"}},
			{Message: "runtime error: index out of range [-1] with length 0", Frames: []string{"a.F.func2.1", "a.H"}}},
		{{Message: "runtime error: index out of range [5] with length 3", Frames: []string{"a.G"}}},
		{{Message: "unreachable", Frames: []string{"a.F"}}},
		{{Message: "unreachable", Frames: []string{"a.G"}}},
		{{Message: "data race", Frames: []string{"a.F"}, Rival: "a.G"}, {Message: "data race", Frames: []string{"a.G.func1"}, Rival: "a.F"}},
		{{Message: "data race", Frames: []string{"a.F"}, Rival: "a.H"}},
		{{Message: "data race", Frames: []string{"a.F"}, Rival: "a.F"}},
	} {
		signature := bug[0].Signature()
		if seen[signature] {
			t.Errorf("two bugs are %q", signature)
		}
		seen[signature] = true
		for _, w := range bug[1:] {
			if got := w.Signature(); got != signature {
				t.Errorf("one bug is %q and %q", signature, got)
			}
		}
	}
}

func FuzzOf(f *testing.F) {
	for name := range logs {
		f.Add(strings.Join(read(f, name), "\n"))
	}
	f.Fuzz(func(t *testing.T, log string) {
		lines := strings.Split(log, "\n")
		w := Of(lines)
		if len(w.Frames) > maxFrames || len(w.Message) > messageBytes+len("…") || len(Excerpt(lines)) > len(lines) {
			t.Errorf("%q, signature %q", w, w.Signature())
		}
	})
}

// Redis has no level for errors, and writes a diagnosis after the reason for its exit.
func TestAnAnnouncedExit(t *testing.T) {
	const reason = "Short read or OOM loading DB. Unrecoverable error, aborting now."
	lines := []string{"4084:M 31 Dec 2026 13:15:39.268 # " + reason, "[offset 0] Checking RDB file redis.rdb", "[info] 0 keys read"}
	if got := Of(lines).Message; got != reason {
		t.Errorf("the last words are %q", got)
	}
}

func TestMainThreadExplainsTheExit(t *testing.T) {
	lines := slices.Concat(read(t, "python"), read(t, "output/python-thread"))
	if got := Of(Excerpt(lines)).Signature(); got != logs["python"].signature {
		t.Errorf("got %q", got)
	}
}

func TestUsageIsNotTheReason(t *testing.T) {
	const reason = "Error: the log is corrupt"
	flags := strings.Repeat("  -q, --quiet   log less\n", 2*nearby)
	for _, log := range []string{
		reason + "\nUsage:\n  store [flags]\n\nGlobal Flags:\n" + flags + `Use "store [command] --help" for more information.`,
		reason + "\nUsage of ./store:\n" + flags + "exit status 2",
		"starting\nusage: store [-q]\n" + flags + reason,
	} {
		lines := strings.Split(log, "\n")
		if whole, excerpt := Of(lines).Message, Of(Excerpt(lines)).Message; whole != reason || excerpt != reason {
			t.Errorf("got %q and %q for:\n%s", whole, excerpt, log)
		}
	}
}
