//go:build !whitewater_portable

package simulation

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
)

// conformanceCase is one of testdata/calls or of testdata/posix.
type conformanceCase struct {
	name     string
	inC      bool // only the tracer can run it
	minLines int  // of its output
	// These are parts of the message with which a kind of guest must end the simulation; "" = it must behave like the kernel.
	overlayRefuses, tracerRefuses string
	// survives is the beginning of the file "synced" after a power loss; "" = there is no such file.
	survives string
}

var conformanceCases = []conformanceCase{
	{name: "sequences", minLines: 4000},
	{name: "host"},
	{name: "full-buffers"},
	{name: "resets"},
	{name: "timers"},
	{name: "signals"},
	{name: "threads"},
	{name: "children", overlayRefuses: "execve, to start /bin/sh"},
	{name: "inotify", overlayRefuses: "inotify_init1", tracerRefuses: "inotify_init1"},
	{name: "needs-openat2", overlayRefuses: "refused its system call openat2", tracerRefuses: "refused its system call openat2"},
	{name: "tries-openat2"},

	{name: "sync:none", survives: "old"},
	{name: "sync:sync_file_range", survives: "old"},
	{name: "sync:msync-another-file", survives: "old"},
	{name: "sync:fsync", survives: "new"},
	{name: "sync:fdatasync", survives: "new"},
	{name: "sync:another-descriptor", survives: "new"},
	{name: "sync:O_SYNC", survives: "new"},
	{name: "sync:O_DSYNC", survives: "new"},
	{name: "sync:RWF_DSYNC", survives: "new", overlayRefuses: "pwritev2"},
	{name: "sync:sync", survives: "new"},
	{name: "sync:syncfs", survives: "new"},
	{name: "sync:msync", survives: "new"},
	{name: "sync:aio", survives: "new", overlayRefuses: "io_setup"},
	{name: "sync:another-range", survives: "old"},
	{name: "sync:mmap", survives: "old"},
	{name: "sync:mmap-and-msync", survives: "map"},
	{name: "sync:mmap-and-fsync", survives: "map"},
	{name: "sync:mmap-after-fsync", survives: "new"},

	{name: "signals", inC: true},
	{name: "timers", inC: true},
	{name: "threads", inC: true},
	{name: "children", inC: true},
	{name: "readiness", inC: true},
	{name: "sockets", inC: true},
	{name: "datagrams", inC: true},
	{name: "files", inC: true},
	{name: "mprotect", inC: true, tracerRefuses: "data/mapped writable with mprotect"},
	{name: "small-writes", inC: true},
	{name: "ranges", inC: true},
	{name: "spin-lock", inC: true},
}

// System calls have the same results on the kernel, with the overlay, and under the tracer, with and without a disk of the member's own.
// A call that isn't simulated ends the simulation, and is named.
func TestSystemCalls(t *testing.T) {
	s := buildSuite(t)
	t.Setenv("REAL_KERNEL", "1") // guests don't inherit it
	for _, c := range conformanceCases {
		program := s.inGo
		if c.inC {
			program = s.inC
		}
		t.Run(filepath.Base(program)+"/"+c.name, func(t *testing.T) {
			if c.inC {
				tier.NeedsProgram(t, "gcc")
			}
			want, err := exec.CommandContext(t.Context(), program, c.name, t.TempDir(), "1ms").CombinedOutput()
			if err != nil || bytes.Count(want, []byte("\n")) < max(1, c.minLines) {
				t.Fatalf("on the kernel: %v: %s", err, want)
			}
			if !c.inC {
				t.Run("overlay", func(t *testing.T) {
					c.check(t, s.conduct(t, "/programs/calls "+c.name), string(want), c.overlayRefuses)
				})
			}
			t.Run("tracer", func(t *testing.T) { c.check(t, s.trace(t, program, c.name), string(want), c.tracerRefuses) })
		})
	}
	t.Run("only traced", s.testTracer)
}

func (s *suite) testTracer(t *testing.T) {
	tier.NeedsProgram(t, "gcc")
	first, second := s.trace(t, s.inC, "entropy"), s.trace(t, s.inC, "entropy")
	compareCalls(t, "a second run", second.file(t, "disk/log"), first.file(t, "disk/log"))
	if first.file(t, "plain/log")[:10] == first.file(t, "disk/log")[:10] {
		t.Error("two hosts have drawn the same random number")
	}
	if said := s.trace(t, s.inC, "spin").said; !strings.Contains(said, "spin loop") || !strings.Contains(said, "in spin (posix+") {
		t.Errorf("a spin loop ends with %q", said)
	}
	if said := s.trace(t, s.inC, "abort").said; said != "signal: aborted\nsignal: aborted\n" {
		t.Errorf("a crash ends with %q", said)
	}
}

func (c conformanceCase) check(t *testing.T, got conducted, want, refusal string) {
	if refusal != "" {
		if !strings.Contains(got.said, refusal) {
			t.Errorf("the simulation ended with %q, want %q", got.said, refusal)
		}
		return
	}
	if got.said != "exit status 0\nexit status 0\n" {
		t.Errorf("the simulation ended with %q", got.said)
	}
	for _, host := range []string{"plain", "disk"} {
		compareCalls(t, host, got.file(t, host+"/log"), want)
	}
	if c.survives != "" && !strings.HasPrefix(got.file(t, "disk/data/synced"), c.survives) {
		t.Errorf("after a power loss, the file doesn't have the %s content", c.survives)
	}
}

// suite has the paths of the programs for the conformance tests.
type suite struct{ withOverlay, inGo, inC, tracer string }

func buildSuite(t *testing.T) *suite {
	const calls = "./testdata/calls"
	dir := t.TempDir()
	s := &suite{withOverlay: buildForTest(t, recipe{folder: ".", pkg: calls}), inGo: dir + "/calls", inC: dir + "/posix", tracer: dir + "/tracer"}
	builder := gocommand.Builder{Env: []string{"CGO_ENABLED=0"}}
	if _, err := builder.Run(t.Context(), "build", "-o", dir, calls, "../../"+tracerSource.own); err != nil {
		t.Fatal(err)
	}
	said, err := exec.CommandContext(t.Context(), "gcc", "-pthread", "-o", s.inC, "testdata/posix/posix.c").CombinedOutput()
	if err != nil && !errors.Is(err, exec.ErrNotFound) {
		t.Fatalf("%v: %s", err, said)
	}
	return s
}

// buildForTest builds a program for simulations, and returns its path.
func buildForTest(t *testing.T, r recipe) string {
	t.Helper()
	tier.Slow(t, "it builds a simulation")
	settings, err := chooseGo(t.Context(), wish{}, func(text string) { t.Log(text) })
	if err != nil {
		t.Fatal(err)
	}
	tool, err := openToolchain(settings)
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(t.TempDir(), filepath.Base(r.pkg))
	if err := tool.build(t.Context(), r, program); err != nil {
		t.Fatal(err)
	}
	return program
}

// runAlone runs a simulated program that starts no others, and returns its output.
func runAlone(t *testing.T, program string, start wire.Start, arg string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, arg)
	cmd.Dir, cmd.Env, cmd.Stdin = t.TempDir(), simulated.RuntimeEnv, bytes.NewReader(wire.Bytes(&start))
	said, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", arg, err, said)
	}
	return string(said)
}

// conducted is a simulation that has ended: its root directory, and the conductor's output.
type conducted struct{ root, said string }

func (c conducted) file(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(c.root, "nodes", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func (s *suite) trace(t *testing.T, program, name string) conducted {
	t.Helper()
	tier.Needs(t, "tracing", probes.Tracing())
	return s.conduct(t, "/programs/tracer "+program+" "+name)
}

// conduct runs testdata/calls as the conductor of a command.
func (s *suite) conduct(t *testing.T, command string) conducted {
	t.Helper()
	root, config := t.TempDir(), newTracerConfig(nil)
	config.SharedTemp, config.SpinLimit = tempEntriesIn(command), 3*time.Second
	p := &prepared{programs: map[string]program{"calls": {path: s.withOverlay}, "tracer": {path: s.tracer}}, tracing: &tracing{config: config}}
	if err := p.setUp(root); err != nil {
		t.Fatal(err)
	}
	start := conductorStart(1)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, s.withOverlay)
	cmd.Dir, cmd.Stdin = root, bytes.NewReader(wire.Bytes(&start))
	cmd.Env = append([]string{"GUEST=" + command}, simulated.RuntimeEnv...)
	said, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	return conducted{root, string(said)}
}

// compareCalls reports the first difference in each sequence, with the calls before it.
func compareCalls(t *testing.T, host, got, want string) {
	t.Helper()
	sequences := strings.Split(got, "seed ")
	for i, sequence := range strings.Split(want, "seed ") {
		if i >= len(sequences) {
			t.Fatalf("%s: the program ended after %d sequences", host, i)
		}
		lines, wanted := strings.Split(sequences[i], "\n"), strings.Split(sequence, "\n")
		for n, line := range wanted {
			if n >= len(lines) || lines[n] != line {
				t.Errorf("%s, seed %s:\n%s\nkernel:     %s\nsimulation: %s", host, wanted[0], strings.Join(wanted[max(0, n-6):n], "\n"), line, lines[min(n, len(lines)-1)])
				break
			}
		}
	}
}
