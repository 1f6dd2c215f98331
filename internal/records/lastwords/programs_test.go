package lastwords

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// crashing is a way in which a real program crashes. Its output is in testdata/output.
type crashing struct {
	name, command    string
	class, signature string // without a signature, the output must have no class
}

// programs has the sources in testdata/programs, and Redis, by the tool that they need and the command that builds them.
var programs = []struct {
	tool, build string
	ways        []crashing
}{
	{"gcc", "gcc -w -g -rdynamic store.c -o kv", []crashing{
		{"c-assertion", "./kv assertion", Runtime, "Assertion `next == last' failed in append_entry"},
		{"c-assertion-handler", "./kv handled-assertion", Runtime, "Assertion `next == last' failed in append_entry"},
		{"c-signal-handler", "./kv handled-null", "", "signal SIGSEGV in read_entry"},
		{"c-static-function", "./kv handled-static", "", "signal SIGSEGV in an unnamed function below recover_log"},
		{"c-double-free", "./kv handled-twice", Runtime, "free(): double free detected in tcache … in main"},
	}},
	{"gcc", "gcc -w -g -fsanitize=address store.c -o kv", []crashing{
		{"asan-freed", "./kv freed", Runtime, "AddressSanitizer: heap-use-after-free in read_entry"},
		{"asan-null", "./kv null", Runtime, "AddressSanitizer: SEGV in read_entry"},
		{"asan-double-free", "./kv twice", Runtime, "AddressSanitizer: attempting double-free in main"},
		{"asan-leak", "./kv leak", "", ""},
	}},
	{"gcc", "gcc -w -g -fsanitize=undefined store.c -o kv", []crashing{
		{"ubsan", "./kv overflow", Sanitizer, overflow + "store.c"},
		{"ubsan-stack", "UBSAN_OPTIONS=print_stacktrace=1 ./kv overflow", Sanitizer, overflow + "next_term"},
	}},
	{"gcc", "gcc -w -g -fsanitize=thread store.c -o kv", []crashing{
		{"tsan", "./kv race", Race, "data race between campaign and vote"},
	}},
	{"g++", "g++ -g -fsanitize=address store.cc -o kv", []crashing{
		{"cc-assertion", "./kv assertion", Runtime, "Assertion `next == 1 && \"the log has a gap\"' failed in kv::Log::append"},
		{"cc-exception", "./kv exception", Runtime, "std::runtime_error: no snapshot covers entry …"},
		{"cc-overflow", "./kv overflow", Runtime, "AddressSanitizer: heap-buffer-overflow in kv::Log::at"},
	}},
	{"rustc", "rustc -A warnings -g store.rs -o kv", []crashing{
		{"rust-thread", "RUST_BACKTRACE=0 ./kv index", Panic, "index out of bounds: the len is … but the index is … in store.rs"},
		{"rust-stack", "RUST_BACKTRACE=1 ./kv equal", Panic, "assertion `left == right` failed: the commit index went back in store::commit"},
	}},
	{"javac", "javac Store.java", []crashing{
		{"java-main", "java Store main", Exception, "java.lang.RuntimeException: java.lang.IllegalStateException: gap at … in Store.apply"},
		{"java-thread", "java Store thread", Exception, "java.lang.IllegalStateException: gap at … in Store.append"},
		{"java-signal", "java Store signal | head -10", Runtime, "signal SIGSEGV in Unsafe_PutInt"},
		{"java-handled", "java Store handled", "", ""},
	}},
	{"python3", "true", []crashing{
		{"python-main", "python3 store.py main", "", "IndexError: gap at … in store.append"},
		{"python-thread", "python3 store.py thread", Exception, "IndexError: gap at … in store.append"},
		{"python-task", "python3 store.py task", Exception, "IndexError: gap at … in store.append"},
		{"python-signal", "python3 store.py signal", Runtime, "Fatal Python error: Segmentation fault in store.<module>"},
		{"python-handled", "python3 store.py handled", "", ""},
	}},
	{"node", "true", []crashing{
		{"node-main", "node store.js main", "", "TypeError: Cannot read properties of undefined (reading …) in Log.append"},
		{"node-promise", "node store.js promise", "", "Error: no snapshot covers entry … in Log.compact"},
		{"node-handled", "node store.js handled", "", ""},
	}},
	{"redis-server", "true", []crashing{
		{"redis-signal", "sh redis.sh SEGFAULT", Runtime, "signal SIGSEGV in debugCommand"},
		{"redis-assertion", "sh redis.sh ASSERT", Runtime, "Assertion `1 == 2' failed in debugCommand"},
		{"redis-panic", "sh redis.sh PANIC", Panic, "DEBUG PANIC called at Unix time …"},
	}},
}

const overflow = "UndefinedBehaviorSanitizer: signed integer overflow: … + … cannot be represented in type … in "

// check holds a program's output to what is expected: as a whole log, as the last lines of an exit, and as a report that routine follows.
func (c crashing) check(t *testing.T, lines []string) {
	t.Helper()
	at := slices.IndexFunc(lines, func(line string) bool { return Class(line) != "" })
	if at < 0 && c.class != "" || at >= 0 && Class(lines[at]) != c.class {
		t.Fatalf("%s: want the class %q for:\n%s", c.name, c.class, strings.Join(lines, "\n"))
	}
	if c.signature == "" {
		return
	}
	routine := slices.Repeat([]string{"2026-11-26 10:00:00,000 INFO served"}, 100)
	w := Of(slices.Concat(routine, lines))
	if w.Signature() != c.signature {
		t.Errorf("%s: signature %q, want %q", c.name, w.Signature(), c.signature)
	}
	if got := Of(Excerpt(lines)); !reflect.DeepEqual(got, w) {
		t.Errorf("%s: the excerpt has %q, want %q", c.name, got, w)
	}
	if at >= 0 {
		if got := Of(Report(slices.Concat(lines[at:], routine))); !reflect.DeepEqual(got, w) {
			t.Errorf("%s: the report has %q, want %q", c.name, got, w)
		}
	}
}

func TestOutputOfPrograms(t *testing.T) {
	for _, p := range programs {
		for _, way := range p.ways {
			way.check(t, read(t, filepath.Join("output", way.name)))
		}
	}
}

// Each run has other addresses and process IDs than the stored output. With WHITEWATER_UPDATE=1, it replaces that output.
func TestRealPrograms(t *testing.T) {
	tier.Slow(t, "it compiles programs in four languages")
	for _, p := range programs {
		t.Run(p.ways[0].name, func(t *testing.T) {
			tier.NeedsProgram(t, p.tool)
			dir := t.TempDir()
			if err := os.CopyFS(dir, os.DirFS("testdata/programs")); err != nil {
				t.Fatal(err)
			}
			out, err := shell(t, dir, p.build)
			if err != nil && strings.Contains(p.build, "-fsanitize") {
				tier.Lacks(t, "the sanitizer's library: "+out)
			} else if err != nil {
				t.Fatalf("%s: %v\n%s", p.build, err, out)
			}
			for _, way := range p.ways {
				out, _ := shell(t, dir, way.command) // most of them fail
				lines := strings.Split(strings.TrimSpace(out), "\n")
				way.check(t, lines)
				if tier.Updating() {
					store(t, way.name, dir, lines)
				}
			}
		})
	}
}

func shell(t *testing.T, dir, command string) (string, error) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", "ulimit -c 0; "+command)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// store keeps the beginning of a program's output, without this machine's paths.
func store(t *testing.T, name, dir string, lines []string) {
	if end := slices.Index(lines, "------ INFO OUTPUT ------"); end >= 0 {
		lines = lines[:end]
	}
	text := strings.ReplaceAll(strings.Join(lines[:min(len(lines), 45)], "\n")+"\n", dir, "/srv/kv")
	text = regexp.MustCompile(`"\S*/lib/python`).ReplaceAllString(text, `"/usr/lib/python`)
	if err := os.WriteFile(filepath.Join("testdata", "output", name+".log"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestNamesOfFunctions(t *testing.T) {
	for declaration, want := range map[string]string{
		"const std::vector<std::pair<int, int> >& kv::Log::terms() const": "kv::Log::terms",
		"bool kv::Entry::operator<(const kv::Entry&)":                     "kv::Entry::operator",
		"char *(anonymous namespace)::name(int)":                          "name",
	} {
		if got := functionName(declaration); got != want {
			t.Errorf("%s: got %q", declaration, got)
		}
	}
	for symbol, want := range map[string]string{"_ZNK2kv3Log2atEi": "kv::Log::at", "_Z5apply5Entry": "apply", "_Z99x": "_Z99x", "main": "main"} {
		if got := demangle(symbol); got != want {
			t.Errorf("%s: got %q", symbol, got)
		}
	}
}

func TestRoutineThatSoundsLikeACrash(t *testing.T) {
	for _, line := range []string{
		"7:signal-handler (1798719770) Received SIGTERM scheduling shutdown...", "received signal 15", "open(): invalid argument",
		"Exception occurred during the election, retrying", "corrupted entry 7 is skipped",
		"main.go:12:3: runtime error: recovered", "WARNING: ThreadSanitizer: thread leak (pid=7)",
	} {
		if class := Class(line); class != "" {
			t.Errorf("%q has the class %s", line, class)
		}
	}
}
