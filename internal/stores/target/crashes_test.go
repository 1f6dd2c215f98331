//go:build unix

package target

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// outcome is what a program does to the member that runs it.
type outcome int

const (
	dies        outcome = iota // the process crashes
	leaves                     // it exits on purpose, which it may only do when it is removed or asked to stop
	damaged                    // it survives a bug
	harmless                   // it survives something that isn't one
	unclear                    // it survives, and its report can't be read
	unexplained                // it survives an error that only a fault would explain, such as the member's removal
)

// The moments at which a member runs a program.
const atStart, underLoad, afterRestart, whileRemoved, inShutdown = "start", "load", "restart", "removed", "shutdown"

// beforeKill is underLoad, followed by a kill.
const beforeKill = "kill"

// way is a command with its outcome, and what a violation must quote. $P is the directory of the programs.
type way struct {
	command string
	outcome outcome
	quote   string
}

const (
	python = "$P/python -S $P/"
	java   = "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -cp $P "
	// findPython bypasses the launchers of version managers, which take longer than the programs.
	findPython = `ln -s "$(python3 -c 'import sys; print(sys.executable)')" python`
)

var runtimes = []struct {
	name, tool, build string
	ways              []way
}{
	{"go", "go", "go build -o kv store.go", []way{
		{"$P/kv panic", dies, "lost entry 7"},
		{"$P/kv fatal", dies, "unlock of unlocked mutex"},
		{"$P/kv panic 2>/dev/null", dies, "exit status 2"},
		{"$P/kv handled", harmless, ""},
	}},
	{"python", "python3", findPython, []way{
		{python + "store.py main", dies, "IndexError: gap"},
		{python + "store.py signal", dies, "Segmentation fault"},
		{python + "store.py task", damaged, "IndexError: gap"},
		{python + "store.py handled", harmless, ""},
		{python + "threads.py main leave", leaves, "AssertionError"},
		{python + "threads.py thread buffered", damaged, "AssertionError"},
		{python + "threads.py thread torn", damaged, "EOFError"},
		{python + "threads.py thread closed", harmless, ""},
		{python + "threads.py thread wrapped", harmless, ""},
		{python + "threads.py thread mishandled", damaged, "AttributeError"},
		{python + "threads.py handler assertion", damaged, "AssertionError"},
		{python + "threads.py handler broken", harmless, ""},
	}},
	{"python-groups", "python3", findPython + ` && { ./python -c 'from asyncio import TaskGroup' || exit 99; }`, []way{
		{python + "threads.py group broken assertion wrapped", damaged, "AssertionError"},
		{python + "threads.py group broken wrapped", harmless, ""},
	}},
	{"java", "javac", "javac -J-XX:TieredStopAtLevel=1 Store.java Threads.java", []way{
		{java + "Store main", dies, "IllegalStateException: gap"},
		{java + "Store thread", damaged, "IllegalStateException: gap"},
		{java + "Store handled", harmless, ""},
		{java + "Threads torn", damaged, "can't go on"},
		{java + "Threads refused", unexplained, ""},
	}},
	{"node", "node", "true", []way{
		{"node $P/store.js main", dies, "TypeError"},
		{"node $P/store.js promise", dies, "no snapshot covers"},
		{"node $P/store.js handled", harmless, ""},
	}},
	{"rust", "rustc", "rustc threads.rs -o kv", []way{
		{"$P/kv main", dies, "BrokenPipe"},
		{"$P/kv main 2>/dev/null", dies, "exit status 101"},
		{"$P/kv broken bug broken", damaged, "timed out twice"},
		{"$P/kv broken broken", harmless, ""},
	}},
	{"c", "gcc", "gcc -w -rdynamic store.c -o kv", []way{
		{"$P/kv assertion", dies, "next == last"},
		{"$P/kv null", dies, "segmentation fault"},
		{"$P/kv handled-null", dies, "read_entry"},
	}},
	{"c-sanitizers", "gcc", "gcc -w -g -fsanitize=address,undefined store.c -o kv && gcc -w -g -fsanitize=thread store.c -o racy || exit 99", []way{
		{"$P/kv freed", dies, "heap-use-after-free"},
		{"env ASAN_OPTIONS=detect_leaks=0 $P/kv overflow", damaged, "signed integer overflow"},
		{"$P/racy race", damaged, "data race"},
	}},
	{"c++", "g++", "g++ -g -fsanitize=address store.cc -o kv || exit 99", []way{
		{"$P/kv exception", dies, "no snapshot covers"},
		{"$P/kv overflow", dies, "heap-buffer-overflow"},
	}},
}

func TestCrashVerdictsOfRealRuntimes(t *testing.T) {
	tier.Slow(t, "it compiles programs in five languages")
	for _, r := range runtimes {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			tier.NeedsProgram(t, r.tool)
			programs := buildPrograms(t, r.build)
			for _, w := range r.ways {
				w.check(t, programs, atStart, underLoad, afterRestart, whileRemoved, inShutdown)
			}
		})
	}
}

func TestCrashVerdictsOfPython(t *testing.T) {
	tier.NeedsProgram(t, "python3")
	programs := buildPrograms(t, findPython)
	way{python + "threads.py main assertion", dies, "AssertionError"}.check(t, programs, whileRemoved, inShutdown)
	way{python + "threads.py thread buffered", damaged, "AssertionError"}.check(t, programs, underLoad)
	way{python + "threads.py handler wrapped", harmless, ""}.check(t, programs, underLoad)
}

// Python logs what a callback raises, and goes on. That is no better than a thread that dies.
func TestCrashVerdictsOfPythonCallbacks(t *testing.T) {
	tier.NeedsProgram(t, "python3")
	programs := buildPrograms(t, findPython)
	places := []string{"timer"}
	if tier.SlowRuns(t) {
		places = append(places, "timers", "protocol", "stream", "executor", "done", "thread", "process")
	}
	for _, place := range places {
		t.Run(place, func(t *testing.T) {
			t.Parallel()
			command := python + "callbacks.py " + place
			way{command + " assertion", damaged, "AssertionError: the election timed out twice"}.check(t, programs, underLoad)
			way{command + " broken", harmless, ""}.check(t, programs, underLoad)
			way{command + " caught", harmless, ""}.check(t, programs, underLoad)
		})
	}
	way{python + "callbacks.py timer deposed", harmless, ""}.check(t, programs, underLoad)
}

// An exit is a violation whatever has become of its report. Without an exit, a report that can't be read decides nothing.
func TestCrashVerdictsWithDamagedLogs(t *testing.T) {
	const truncated = `printf "Exception in thread applier:\nTraceback (most recent call last):\n  File " >&2`
	programs := buildPrograms(t, "true")
	for _, w := range []way{
		{`sh -c 'rm member.log*; exit 1'`, dies, "exit status 1"},
		{`sh -c '` + truncated + `; exit 1'`, dies, "exit status 1"},
		{`sh -c '` + truncated + `'`, unclear, ""},
		{`sh -c 'printf "** (EXIT) badarg"; exit 1'`, dies, "badarg"},
		{`sh -c 'printf "the log is corrupt\nUsage:\n"; seq -f "  --flag%g" 30; exit 1'`, dies, "the log is corrupt"},
		{`rm member.log.stderr`, unclear, ""},
		{`rm member.log`, unclear, ""},
	} {
		w.check(t, programs, underLoad)
	}
	const named = `printf "Exception in thread \"applier\" java.lang.AssertionError\n  at " >&2`
	way{`sh -c '` + truncated + `'`, harmless, ""}.check(t, programs, beforeKill)
	way{`sh -c '` + named + `'`, damaged, "AssertionError"}.check(t, programs, beforeKill)
	way{`sh -c 'echo "Traceback (most recent call last):" >&2; exit 1'`, dies, "exit status 1"}.check(t, programs, whileRemoved, inShutdown)
}

// buildPrograms runs a command in a directory with all sources. Exit code 99 means that the installed tool lacks a feature.
func buildPrograms(t *testing.T, command string) (dir string) {
	dir = t.TempDir()
	for _, sources := range []string{"testdata/crashes", "../../records/lastwords/testdata/programs"} {
		succeed(t, os.CopyFS(dir, os.DirFS(sources)))
	}
	build := exec.CommandContext(t.Context(), "sh", "-c", command)
	build.Dir = dir
	out, err := build.CombinedOutput()
	if build.ProcessState.ExitCode() == 99 {
		tier.Lacks(t, "a newer runtime, or a sanitizer's library: "+string(out))
	} else if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	return dir
}

func (w way) check(t *testing.T, programs string, moments ...string) {
	exits := w.outcome == dies || w.outcome == leaves
	for _, moment := range moments {
		if moment == atStart && !exits {
			continue
		}
		t.Run(moment, func(t *testing.T) {
			mayExit := moment == whileRemoved || moment == inShutdown
			s := store()
			s.Command, s.Leader = slices.Concat([]string{"sh", filepath.Join(programs, "member.sh")}, s.Command), Probe{}
			s.Env = map[string]string{"P": programs, "PROGRAM": w.command, "TRIGGER": filepath.Join(t.TempDir(), "trigger")}
			if exits || mayExit {
				s.Env["AFTERWARDS"] = "exit"
			}
			if moment == atStart {
				w.checkLaunchFails(t, s)
				return
			}
			want := verdict.Fail
			if w.outcome == harmless || w.outcome == leaves && mayExit || w.outcome == unexplained && moment == whileRemoved {
				want = verdict.Pass
			} else if w.outcome == unclear || w.outcome == unexplained {
				want = verdict.Unknown
			}
			h := runUntil(t, s, moment)
			got := checker.Judge(t.Context(), h, []string{"crashes"}, verdict.Limits{})[0]
			if got.Verdict != want || want == verdict.Fail && !strings.Contains(got.Why, w.quote) {
				t.Errorf("%s: %v: %s\nwant %v with %q\n%s", w.command, got.Verdict, got.Why, want, w.quote, h)
			}
		})
	}
}

// checkLaunchFails expects an error instead of a verdict, because a member that never worked may have been configured wrongly.
func (w way) checkLaunchFails(t *testing.T, s *Store) {
	succeed(t, os.WriteFile(s.Env["TRIGGER"], nil, 0o600))
	_, err := s.Driver("").Launch(t.Context(), cluster.Spec{Nodes: 1, Dir: t.TempDir()})
	e, ok := errors.AsType[*cluster.EnvironmentError](err)
	if !ok || !errors.Is(err, cluster.ErrEnded) || !strings.Contains(e.Error()+strings.Join(e.Tail, "\n"), w.quote) {
		t.Errorf("%s: got %v, want an exit with %q", w.command, err, w.quote)
	}
}

// runUntil launches a member, has it run its program at a moment, and returns the history.
func runUntil(t *testing.T, s *Store, moment string) *history.History {
	c, _ := launch(t, s, cluster.Spec{Nodes: 1})
	trigger := s.Env["TRIGGER"]
	switch moment {
	case inShutdown:
		succeed(t, c.Process.Stop(t.Context(), "n1"))
	case afterRestart:
		succeed(t, c.Process.Kill(t.Context(), "n1"))
		succeed(t, os.WriteFile(trigger, nil, 0o600))
		succeed(t, c.Process.Start(t.Context(), "n1"))
	default:
		succeed(t, os.WriteFile(trigger, nil, 0o600))
	}
	for c.Process.State("n1") == "running" {
		if _, err := os.Stat(trigger + ".done"); err == nil {
			break
		}
		time.Sleep(5 * time.Millisecond)
	}
	if moment == beforeKill {
		succeed(t, c.Process.Kill(t.Context(), "n1"))
	}
	outline := "meta nodes=(n1)\n"
	if moment == whileRemoved {
		outline += "fault 0 [0s 0s 1h 1h] remove n1 nodes=(n1) effects=(removes) took-effect\n"
	}
	h, err := history.ParseHistory(outline)
	succeed(t, err)
	h.Evidence, err = c.Collect(t.Context())
	succeed(t, err)
	return h
}

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
