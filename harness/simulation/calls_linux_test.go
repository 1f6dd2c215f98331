//go:build !whitewater_portable

package simulation

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/simulated"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// Seeded sequences of system calls have the same results on the kernel and in a simulation, with and without a disk of the member's own.
// A call that isn't simulated ends the simulation, and is named.
func TestSystemCalls(t *testing.T) {
	const calls = "./testdata/calls"
	program := buildForTest(t, recipe{folder: ".", pkg: calls})
	want, err := runGo(t.Context(), "go", ".", []string{"CGO_ENABLED=0"}, "run", calls, t.TempDir(), "1ms")
	if err != nil {
		t.Fatal(err)
	}
	if lines := bytes.Count(want, []byte("\n")); lines < 4000 {
		t.Fatalf("the kernel answered only %d calls", lines)
	}
	for call, named := range map[string]string{"inotify": "inotify_init1", "child": "execve, to start true"} {
		root, said := conduct(t, program, call)
		if said != named+"\n" {
			t.Fatalf("the simulation ended with %q, want %q", said, named)
		}
		for _, host := range []string{"plain", "disk"} {
			got, err := os.ReadFile(filepath.Join(root, "nodes", host, "log"))
			if err != nil {
				t.Fatal(err)
			}
			compareCalls(t, host, string(got), string(want))
		}
	}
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

// conduct runs testdata/calls as a conductor, and returns its root directory and its output.
func conduct(t *testing.T, program, unsimulated string) (root, output string) {
	t.Helper()
	root = t.TempDir()
	err := os.CopyFS(root, os.DirFS(filepath.Dir(program)))
	if err == nil {
		err = new(prepared).setUp(root)
	}
	if err != nil {
		t.Fatal(err)
	}
	start := conductorStart(1)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, program)
	cmd.Dir, cmd.Stdin = root, bytes.NewReader(wire.Bytes(&start))
	cmd.Env = append([]string{"UNSIMULATED=" + unsimulated}, simulated.RuntimeEnv...)
	said, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	return root, string(said)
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
