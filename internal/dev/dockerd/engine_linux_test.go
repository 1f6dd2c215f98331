//go:build !whitewater_portable

package dockerd

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

const (
	// baseArchive is where .ci/run puts the base image, below the user's cache directory.
	baseArchive = "whitewater-ci/debian.tar"
	// waitLimit only ends a test that would otherwise hang, so it is far longer than anything takes on a busy machine.
	waitLimit = 3 * time.Minute
)

// engine is a Docker engine that only one test uses. It has the image debian:local.
type engine struct {
	t *testing.T
	// dir has the engine's socket, and all files of the test. It is removed with the engine.
	dir string
	// script is the process of testdata/engine.sh, which removes the engine when lifeline is closed.
	script   *exec.Cmd
	lifeline io.Closer
}

// startEngine starts an engine that ends with the test, even if the test's process is killed.
func startEngine(t *testing.T) *engine {
	t.Helper()
	tier.Slow(t, "it starts a Docker engine")
	if os.Geteuid() != 0 || !procs.Privileged() {
		tier.Lacks(t, "root, to start a Docker engine")
	}
	tier.NeedsProgram(t, "docker")
	tier.NeedsProgram(t, "dockerd")
	tier.NeedsProgram(t, "ip")
	tier.NeedsProgram(t, "iptables")
	compose := tier.NeedsProgram(t, "docker-compose")
	cache, err := os.UserCacheDir()
	must(t, err)
	archive := filepath.Join(cache, baseArchive)
	_, err = os.Stat(archive)
	tier.Needs(t, "the base image, which testdata/base-image.sh makes", err)

	e := launchEngine(t)
	must(t, os.Chown(e.socket(), ordinaryUser, -1))
	// The original may be in a directory that only root can enter.
	copyProgram(t, compose, filepath.Join(e.dir, "config/cli-plugins/docker-compose"))
	tier.Needs(t, "docker-compose 2 or later", e.command("compose", "version").Run())
	e.docker("import", archive, "debian:local")
	return e
}

// launchEngine returns when the engine answers requests.
func launchEngine(t *testing.T) *engine {
	t.Helper()
	dir, err := os.MkdirTemp("", "whitewater-dockerd-")
	must(t, err)
	must(t, os.Chmod(dir, 0o755))
	gocommand.AvoidTestCache() // the script may have changed
	e := &engine{t: t, dir: dir, script: exec.Command("sh", "testdata/engine.sh", dir)}
	e.script.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // it must survive a signal to the test's process group
	e.lifeline, err = e.script.StdinPipe()
	must(t, err)
	must(t, e.script.Start())
	t.Cleanup(e.stop)
	await(t, "the engine to start", func() bool {
		if exists(filepath.Join(dir, "ended")) {
			t.Fatalf("the engine has ended:\n%s", readFile(t, filepath.Join(dir, "engine.log")))
		}
		return exists(e.socket()) && e.command("version").Run() == nil
	})
	return e
}

// stop returns when the engine is gone. It may be called again.
func (e *engine) stop() {
	if e.script.ProcessState != nil {
		return
	}
	if err := errors.Join(e.lifeline.Close(), e.script.Wait()); err != nil {
		e.t.Errorf("remove the engine: %v", err)
	}
}

func (e *engine) socket() string { return filepath.Join(e.dir, "docker.sock") }

// docker calls the client, and returns its standard output.
func (e *engine) docker(args ...string) string {
	e.t.Helper()
	return output(e.t, e.command(args...))
}

func (e *engine) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(e.t.Context(), "docker", args...)
	cmd.Env = e.environment()
	return cmd
}

// environment returns the test's environment, without any setting that could select another engine or change a result.
func (e *engine) environment() []string {
	inherited := slices.DeleteFunc(os.Environ(), func(variable string) bool {
		prefix, _, _ := strings.Cut(variable, "_")
		return slices.Contains([]string{"BUILDX", "COMPOSE", "DOCKER", "GITHUB", "WHITEWATER"}, prefix)
	})
	return append(inherited,
		"DOCKER_HOST=unix://"+e.socket(),
		"DOCKER_CONFIG="+filepath.Join(e.dir, "config"),
		"DOCKER_BUILDKIT=0", // BuildKit needs the buildx plugin
	)
}

// inventory lists the engine's containers, volumes, and networks.
func (e *engine) inventory() []string {
	e.t.Helper()
	lines := e.docker("container", "ls", "--all", "--format", "container {{.ID}} {{.Names}} {{.State}}") +
		e.docker("volume", "ls", "--format", "volume {{.Name}}") +
		e.docker("network", "ls", "--format", "network {{.ID}} {{.Name}}")
	return slices.Sorted(strings.Lines(lines))
}

// await polls until a condition holds.
func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for start := time.Now(); !holds(); time.Sleep(200 * time.Millisecond) {
		if time.Since(start) > waitLimit {
			t.Fatalf("waited %v for %s", waitLimit, what)
		}
	}
}

// output runs a command that must succeed, and returns its standard output.
func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s: %v\n%s%s", cmd, err, &stdout, &stderr)
	}
	return stdout.String()
}

// copyProgram uses another process, because a program can't be executed while a child of this one has inherited it as an open file.
func copyProgram(t *testing.T, from, to string) {
	t.Helper()
	output(t, exec.CommandContext(t.Context(), "install", "-D", from, to))
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	must(t, err)
	return string(content)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
