package members

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/crash"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// output returns what some real programs have printed, one after the other.
func output(t *testing.T, names ...string) (all string) {
	for _, name := range names {
		text, err := os.ReadFile("../../records/lastwords/testdata/output/" + name + ".log")
		if err != nil {
			t.Fatal(err)
		}
		all += string(text)
	}
	return all
}

// Each crash is found once, whether the log reports it, the exit, or both.
func TestCrashesOfOtherLanguages(t *testing.T) {
	type process struct{ log, status string } // without a status, it didn't exit by itself
	const (
		aborted, segfault = "signal: aborted", "signal: segmentation fault"
		assertion         = "runtime: Assertion `next == last' failed in append_entry"
		banner            = "7:31 Dec 12:00:00.000 \n\n!!!!!!!!\nREDIS RAFT PANIC\n!!!!!!!!\n\n"
		routine           = "8:M 31 Dec 2026 12:00:01.000 * Ready to accept connections\n"
	)
	busy := strings.Repeat(routine, 30)
	for _, c := range []struct {
		story     string
		processes []process
		want      []string
	}{
		{"an assertion, and the report of its signal", []process{{output(t, "c-assertion") + "\n\n" + output(t, "redis-signal"), aborted}}, []string{assertion}},
		{"two assertions in adjacent lines", []process{{output(t, "c-assertion"), aborted}, {output(t, "redis-assertion"), aborted}},
			[]string{assertion, "runtime: Assertion `1 == 2' failed in debugCommand"}},
		{"panics without a line break at their end", []process{{banner + "Invalid entry", "exit status 1"}, {routine + banner + "No log", "exit status 1"}},
			[]string{"panic: Invalid entry", "panic: No log"}},
		{"a panic that aborts", []process{{banner + "the log has a gap\n\n" + output(t, "redis-signal"), aborted}}, []string{"panic: the log has a gap"}},
		{"the main thread ends the process", []process{{output(t, "java-main"), "exit status 1"}},
			[]string{"exit: java.lang.RuntimeException: java.lang.IllegalStateException: gap at … in Store.apply"}},
		{"threads die, and a handled exception follows", []process{{output(t, "python-thread", "java-thread", "python-handled") + busy, ""}},
			[]string{"exception: IndexError: gap at … in store.append", "exception: java.lang.IllegalStateException: gap at … in Store.append"}},
		{"a thread of Rust dies in a busy process", []process{{output(t, "rust-thread") + busy, ""}},
			[]string{"panic: index out of bounds: the len is … but the index is … in store.rs"}},
		{"handled exceptions", []process{{output(t, "python-handled", "java-handled", "node-handled"), ""}}, nil},
		{"a signal without a report", []process{{output(t, "python-handled"), segfault}}, []string{"exit: " + segfault}},
		{"a signal with one", []process{{output(t, "c-signal-handler"), segfault}}, []string{"exit: signal SIGSEGV in read_entry"}},
		{"a race, and then a memory error", []process{{output(t, "tsan", "asan-freed"), "exit status 1"}},
			[]string{"race: data race between campaign and vote", "runtime: AddressSanitizer: heap-use-after-free in read_entry"}},
	} {
		var log string
		var exits []history.Exit
		for i, p := range c.processes {
			log += p.log
			if p.status != "" {
				tail := lastwords.Excerpt(strings.Split(strings.TrimSpace(p.log), "\n"))
				exits = append(exits, history.Exit{At: time.Duration(i+1) * time.Minute, Status: p.status, Tail: tail})
			}
		}
		e := readLines(t, &Member{}, Reading{}, log)
		e.Exits = exits
		var got []string
		for _, found := range crash.In(&e) {
			got = append(got, fmt.Sprint(found.Kind, ": ", found.Finding(found.Kind, "n1").Crash.Signature))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s:\ngot  %q\nwant %q", c.story, got, c.want)
		}
	}
}

func TestFrequentExceptionHidesNoOther(t *testing.T) {
	e := readLines(t, &Member{}, Reading{}, strings.Repeat(output(t, "java-thread"), maxCrashes)+output(t, "python-thread"))
	if len(e.Crashes) != maxRepeats+1 || !strings.Contains(e.Crashes[maxRepeats].Stack, "IndexError") {
		t.Errorf("got %+v", e.Crashes)
	}
}
