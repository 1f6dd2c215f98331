package simulation

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/overlay"
)

// toolchain is the installed Go, with the overlay.
type toolchain struct {
	version string
	root    string
	files   overlay.Files
	key     string // identifies all that
	cache   string // the folder of built programs
}

// goSettings are those that go env reports.
type goSettings struct{ GOVERSION, GOROOT, GOMODCACHE, GOEXPERIMENT string }

func findToolchain(ctx context.Context) (*toolchain, error) {
	failed := func(err error, hint string) error {
		return &cluster.EnvironmentError{Doing: "simulate", Err: err, Hint: hint}
	}
	if _, err := exec.LookPath("go"); err != nil {
		return nil, failed(err, "simulated programs are built with Go "+strings.TrimPrefix(overlay.Toolchains[0], "go")+"; install it from https://go.dev/dl")
	}
	var settings goSettings
	out, err := runGo(ctx, "go", os.TempDir(), nil, "env", "-json", "GOVERSION", "GOROOT", "GOMODCACHE", "GOEXPERIMENT")
	if err == nil {
		err = json.Unmarshal(out, &settings)
	}
	if err != nil {
		return nil, failed(err, "")
	}
	if !overlay.Supports(settings.GOVERSION) {
		return nil, failed(fmt.Errorf("it needs %s, and the go command is %s", strings.Join(overlay.Toolchains, " or "), settings.GOVERSION),
			"set GOTOOLCHAIN="+overlay.Toolchains[0]+", and Go downloads it")
	}
	t := &toolchain{version: settings.GOVERSION, root: settings.GOROOT}
	if t.files, err = overlay.Apply(os.DirFS(filepath.Join(t.root, "src"))); err != nil {
		return nil, failed(err, "use an unmodified Go from https://go.dev/dl")
	}
	t.key = fmt.Sprintln(t.version, settings.GOEXPERIMENT, buildFlags, coverFlags, t.files.Sum())
	if err := t.openCache(settings.GOMODCACHE); err != nil {
		return nil, failed(err, "")
	}
	return t, nil
}

// openCache makes the folder for programs. The go command allows no overlay below its cache of modules, where it keeps the releases that
// it has downloaded. So such a release gets a second name.
func (t *toolchain) openCache(modules string) error {
	user, err := os.UserCacheDir()
	if err != nil {
		return err
	}
	t.cache = filepath.Join(user, "whitewater", "simulation")
	if err := os.MkdirAll(t.cache, 0o755); err != nil {
		return err
	}
	if modules == "" || !strings.HasPrefix(t.root, modules+string(filepath.Separator)) {
		return nil
	}
	link := t.cache + "-go-" + short(sha256.Sum256([]byte(t.root)))
	if err := os.Symlink(t.root, link); err != nil && !os.IsExist(err) {
		return err
	}
	t.root = link
	return nil
}

// sum identifies a program that this toolchain builds from something.
func (t *toolchain) sum(from ...string) string {
	return short(sha256.Sum256(fmt.Appendln(nil, t.key, from)))
}

// buildFlags leave out paths, so that a program is the same everywhere, and what only debuggers need.
var buildFlags = []string{"-tags=" + overlay.Tag, "-trimpath", "-buildvcs=false", "-gcflags=all=-dwarf=false", "-ldflags=-w"}

// coverFlags give counters to a server's own code: that of its module, and of etcd's with Raft and bbolt.
var coverFlags = []string{"-cover", "-coverpkg=work,go.etcd.io/..."}

// flags returns those of the go command that only this program needs.
func (from source) flags() []string {
	if from.server {
		return coverFlags
	}
	return nil
}

// build builds a package as go build finds it in a folder.
func (t *toolchain) build(ctx context.Context, from source, folder, pkg, out string, env ...string) error {
	_, err := t.run(ctx, folder, env, "build", append(from.flags(), "-o", out, "--", pkg)...)
	return err
}

// compile compiles a program without linking it, and returns a text that changes whenever the program does.
func (t *toolchain) compile(ctx context.Context, from source) (string, error) {
	args := append(from.flags(), "-deps", "-export", "-f", "{{.BuildID}}{{if not .DepOnly}} {{.Name}}{{end}}", "--", from.pkg)
	out, err := t.run(ctx, from.folder, nil, "list", args...)
	if err == nil && (bytes.Count(out, []byte(" ")) != 1 || !bytes.HasSuffix(out, []byte(" main\n"))) {
		err = fmt.Errorf("%s is not one package main", from.pkg)
	}
	return string(out), err
}

// run runs a subcommand of go with the overlay.
func (t *toolchain) run(ctx context.Context, folder string, env []string, command string, args ...string) ([]byte, error) {
	scratch, err := os.MkdirTemp(t.cache, unfinished)
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	list, err := t.files.Write(scratch, filepath.Join(t.root, "src"))
	if err != nil {
		return nil, err
	}
	fixed := []string{"GOROOT=" + t.root, "GOTOOLCHAIN=local", "GOFLAGS=-buildvcs=false", "CGO_ENABLED=0", "GOOS=linux", "GOARCH=amd64", "GOAMD64=v1"}
	args = slices.Concat([]string{command, "-overlay=" + list}, buildFlags, args)
	return runGo(ctx, filepath.Join(t.root, "bin", "go"), folder, append(fixed, env...), args...)
}

// shownLines is how much of the go command's complaints an error has.
const shownLines = 10

// runGo returns the output of the go command. An interrupted one removes its own temporary files, so it gets the time to do so.
func runGo(ctx context.Context, program, folder string, env []string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Env = folder, append(os.Environ(), env...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 10 * time.Second
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.Output()
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if err != nil {
		lines := slices.DeleteFunc(strings.Split(said.String(), "\n"), func(line string) bool {
			return line == "" || strings.HasPrefix(line, "go: downloading ")
		})
		return nil, fmt.Errorf("go %s: %s", args[0], strings.Join(append([]string{err.Error()}, lines[:min(len(lines), shownLines)]...), "\n  | "))
	}
	return out, nil
}
