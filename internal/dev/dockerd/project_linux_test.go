//go:build !whitewater_portable

package dockerd

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

const (
	root = 0
	// ordinaryUser is the user and group ID of a user without privileges, who may use the engine.
	ordinaryUser = 54321
)

// project is a copy of a Compose project from testdata, in which a user calls Docker and Whitewater.
type project struct {
	t      *testing.T
	engine *engine
	user   int
	// dir has the project's files. home has Whitewater's runs and caches.
	dir, home string
	// variables are added to the environment of both programs.
	variables []string
}

// newProject copies a directory of testdata, and adds programs to it.
func newProject(t *testing.T, e *engine, name string, user int, programs ...string) project {
	t.Helper()
	parent, err := os.MkdirTemp(e.dir, name)
	must(t, err)
	p := project{t: t, engine: e, user: user, dir: filepath.Join(parent, name), home: filepath.Join(parent, "home")}
	must(t, os.CopyFS(p.dir, os.DirFS(filepath.Join("testdata", name))))
	must(t, os.Mkdir(p.home, 0o755))
	for _, program := range programs {
		copyProgram(t, program, filepath.Join(p.dir, filepath.Base(program)))
	}
	output(t, exec.CommandContext(t.Context(), "chown", "-R", fmt.Sprintf("%d:%[1]d", user), parent))
	return p
}

// in returns the project for use in a subtest.
func (p project) in(t *testing.T) project {
	e := *p.engine
	e.t = t
	p.t, p.engine = t, &e
	return p
}

// docker calls the client in the project's directory, and returns its standard output.
func (p project) docker(args ...string) string {
	p.t.Helper()
	cmd := p.engine.command(args...)
	cmd.Dir, cmd.Env = p.dir, append(cmd.Env, p.variables...)
	return output(p.t, cmd)
}

// run calls Whitewater, and checks its exit code. It returns the run's directory, and all output.
func (p project) run(wantExit int, args string) (dir, text string) {
	p.t.Helper()
	cmd := p.whitewater(args)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != wantExit {
		p.t.Fatalf("whitewater %s: %v, want exit code %d\n%s", args, err, wantExit, out)
	}
	dir, err = filepath.EvalSymlinks(filepath.Join(p.home, "runs/latest"))
	must(p.t, err)
	return dir, string(out)
}

// whitewater returns a command that the project's user runs. Its process is Whitewater's own, and not that of a wrapper.
func (p project) whitewater(args string) *exec.Cmd {
	p.t.Helper()
	words := slices.Concat([]string{program(p.t, "whitewater")}, strings.Fields(args), []string{"--store", filepath.Join(p.home, "runs")})
	if p.user != root {
		script, err := filepath.Abs("testdata/as-user.sh")
		must(p.t, err)
		words = append([]string{"unshare", "--mount", "sh", script, strconv.Itoa(p.user)}, words...)
	}
	cmd := exec.CommandContext(p.t.Context(), words[0], words[1:]...)
	cmd.Dir = p.dir
	cmd.Env = slices.Concat(p.engine.environment(), []string{"HOME=" + p.home, "XDG_CACHE_HOME=" + p.cache()}, p.variables)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

func (p project) cache() string { return filepath.Join(p.home, "cache") }

// programDir has the programs that the tests build, once a test has needed one.
var programDir string

func TestMain(m *testing.M) {
	tier.MostlyWaiting()
	m.Run()
	os.RemoveAll(programDir)
}

// program returns the path of "whitewater" or "probe".
func program(t *testing.T, name string) string {
	t.Helper()
	must(t, buildPrograms())
	return filepath.Join(programDir, name)
}

var buildPrograms = sync.OnceValue(func() (err error) {
	programDir, err = os.MkdirTemp("", "whitewater-compose-")
	if err != nil {
		return err
	}
	// The probe isn't static, so it needs the base image's dynamic linker and C library, as most servers do.
	out, err := gocommand.New(context.Background(), "build", "-ldflags=-w", "-o", programDir, "../../../cmd/whitewater", "./testdata/probe").CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	return os.Chmod(programDir, 0o755)
})
