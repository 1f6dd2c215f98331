//go:build !whitewater_portable

package environments

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

// workspace is a directory in which a test calls the program under restrictions.
type workspace struct {
	restrictions
	t            *testing.T
	program, dir string
	env          []string // further variables for the program
}

// run calls the program, checks its exit code, and returns its output. The output is also in the files stdout and stderr.
func (w workspace) run(wantExit int, args string, more ...string) string {
	w.t.Helper()
	cmd := w.command(w.t, slices.Concat([]string{w.program}, strings.Fields(args), more)...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(pair string) bool {
		return strings.HasPrefix(pair, "WHITEWATER_") || strings.HasPrefix(pair, "GITHUB_")
	})
	if w.Unprivileged {
		cmd.Env = append(cmd.Env, "HOME="+w.dir, "XDG_CACHE_HOME=")
	}
	cmd.Env = append(cmd.Env, w.env...)
	var stdout, stderr bytes.Buffer
	cmd.Dir, cmd.Stdout, cmd.Stderr = w.dir, &stdout, &stderr
	err := cmd.Run()
	if cmd.ProcessState.ExitCode() != wantExit {
		w.t.Fatalf("whitewater %s: %v, want exit code %d\n%s%s", args, err, wantExit, &stderr, &stdout)
	}
	w.write("stdout", stdout.String())
	w.write("stderr", stderr.String())
	return stdout.String()
}

func (w workspace) write(name, text string) {
	w.t.Helper()
	if err := os.WriteFile(filepath.Join(w.dir, name), []byte(text), 0o644); err != nil {
		w.t.Fatal(err)
	}
}

// expect checks that each file matches a pattern, wherever its lines are broken. Names may have wildcards.
func (w workspace) expect(pattern string, names ...string) {
	w.t.Helper()
	for _, name := range names {
		paths, _ := filepath.Glob(filepath.Join(w.dir, name)) // the pattern is valid
		if len(paths) != 1 {
			w.t.Fatalf("%s: found %q, want one file", name, paths)
		}
		text, err := os.ReadFile(paths[0])
		if err != nil || !regexp.MustCompile(pattern).Match(bytes.Join(bytes.Fields(text), []byte(" "))) {
			w.t.Errorf("%s doesn't match %q: %v\n%.3000s", name, pattern, err, text)
		}
	}
}

// sharedDir returns a temporary directory that an ordinary user can reach, unlike that of t.TempDir.
func sharedDir(t *testing.T, owner int) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "whitewater-environment-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	if err := os.Chmod(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Chown(dir, owner, -1); err != nil {
		t.Fatal(err)
	}
	return dir
}

// build compiles one of the module's programs, and returns its path.
func build(t *testing.T, pkg, tags string) string {
	t.Helper()
	path := filepath.Join(sharedDir(t, os.Geteuid()), filepath.Base(pkg))
	cmd := gocommand.New(t.Context(), "build", "-C", moduleRoot, "-tags="+tags, "-ldflags=-w", "-o", path, pkg)
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v\n%s", pkg, err, output)
	}
	return path
}
