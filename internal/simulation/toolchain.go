package simulation

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/machine/cache"
	"github.com/whitewater-kv/whitewater/internal/machine/filelock"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay"
)

// toolchain is a release of Go, with the overlay.
type toolchain struct {
	version string
	root    string
	files   overlay.Files
	key     string // identifies all that
	cache   string // the folder of built programs
	modules string // GOMODCACHE
}

// openToolchain applies the overlay to a Go that chooseGo has chosen.
func openToolchain(settings goSettings) (t *toolchain, err error) {
	t = &toolchain{version: settings.release(), root: settings.GOROOT, modules: settings.GOMODCACHE}
	if t.files, err = overlay.Apply(os.DirFS(filepath.Join(t.root, "src"))); err != nil {
		return nil, cannotSimulate(err, "use an unmodified Go from https://go.dev/dl")
	}
	t.key = fmt.Sprintln(settings.GOVERSION, settings.GOEXPERIMENT, recipe{}.allFlags(), coverFlags(nil), t.files.Sum())
	if err := t.openCache(settings.GOMODCACHE); err != nil {
		return nil, cannotSimulate(fmt.Errorf("create the build cache directory: %w", err), "set XDG_CACHE_HOME to a directory that you can write to")
	}
	return t, nil
}

// openCache makes the folder for programs. The go command allows no overlay below its cache of modules, where it keeps the releases that
// it has downloaded. So such a release gets a second name.
func (t *toolchain) openCache(modules string) (err error) {
	t.cache, err = cache.Dir("simulation")
	if err != nil {
		return err
	}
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

// keptPrograms is how many programs the cache has at most. Each change of a server's source makes a new one.
const keptPrograms = 48

// cached returns the program with a sum. If it isn't in the cache, build must write it to out; scratch is an empty folder.
func (t *toolchain) cached(sum string, build func(scratch, out string) error) (program, error) {
	p := program{Sum: sum, path: filepath.Join(t.cache, sum)}
	if cache.Use(p.path) {
		return p, nil
	}
	cache.KeepNewest(t.cache, keptPrograms-1)
	return p, cache.Add(t.cache, p.path, build)
}

// sum identifies a program that this toolchain builds from something.
func (t *toolchain) sum(from ...string) string {
	return short(sha256.Sum256(fmt.Appendln(nil, t.key, from)))
}

// allFlags leave out paths, so that a program is the same everywhere, and what debuggers need unless it is a server. A server always
// has that, because a second build with it would have its data at other addresses, and so another history.
func (r recipe) allFlags() []string {
	tags := strings.TrimSuffix(overlay.Tag+","+r.tags, ",")
	link := "-ldflags=-w"
	if r.server && !r.counted {
		link = "-ldflags=-compressdwarf=false" // compressing takes longer than linking
	}
	return append([]string{"-tags=" + tags, "-trimpath", "-buildvcs=false", link}, r.flags...)
}

// flags returns those of the go command for one of Whitewater's own programs, or one of a release of etcd.
func (from source) flags() []string {
	if from.server && !from.counted {
		return coverFlags(nil)
	}
	if from.own != "" && !from.server {
		// The linker drops a harness's debugging information anyway. Most dependencies keep theirs, so that they are compiled only once for
		// the harness and the server. etcd's packages can't be shared, because the server's have coverage counters.
		return []string{"-gcflags=work=-dwarf=false", "-gcflags=go.etcd.io/...=-dwarf=false"}
	}
	return nil
}

// build builds a program.
func (t *toolchain) build(ctx context.Context, r recipe, out string) error {
	_, err := t.runInTurn(ctx, r, "build", "-o", out, "--", r.pkg)
	return err
}

// compile compiles a program without linking it, and returns a text that changes whenever the program does.
func (t *toolchain) compile(ctx context.Context, r recipe) (string, error) {
	out, err := t.runInTurn(ctx, r, "list", "-deps", "-export", "-f", "{{.BuildID}}{{if not .DepOnly}} {{.Name}}{{end}}", "--", r.pkg)
	if err == nil && (bytes.Count(out, []byte(" ")) != 1 || !bytes.HasSuffix(out, []byte(" main\n"))) {
		err = fmt.Errorf("%s is not a single main package", r.pkg)
	}
	return string(out), err
}

// runInTurn is run for a subcommand that compiles. It waits for those of other processes, because go commands that run at the same time
// each compile the packages that Go's cache lacks, and all simulations share most of theirs.
func (t *toolchain) runInTurn(ctx context.Context, r recipe, command string, args ...string) ([]byte, error) {
	turn, err := os.Open(t.cache)
	if err != nil {
		return nil, err
	}
	defer turn.Close()
	if err := filelock.Wait(ctx, turn); err != nil {
		return nil, err
	}
	return t.run(ctx, r, command, args...)
}

// run runs a subcommand of go with the overlay.
func (t *toolchain) run(ctx context.Context, r recipe, command string, args ...string) ([]byte, error) {
	scratch, err := cache.Scratch(t.cache)
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	files := t.files
	if r.counted {
		if files, err = files.Counting(); err != nil {
			return nil, err
		}
	}
	list, err := files.Write(scratch, filepath.Join(t.root, "src"))
	if err != nil {
		return nil, err
	}
	return t.plain(ctx, r, slices.Concat([]string{command, "-overlay=" + list}, r.allFlags(), args)...)
}

// plain runs the go command in a recipe's directory, with its environment and without its flags.
func (t *toolchain) plain(ctx context.Context, r recipe, args ...string) ([]byte, error) {
	fixed := []string{"GOROOT=" + t.root, "GOTOOLCHAIN=local", "GOFLAGS=-buildvcs=false", "CGO_ENABLED=0", "GOOS=linux", "GOARCH=amd64", "GOAMD64=v1"}
	return gocommand.Builder{Path: filepath.Join(t.root, "bin", "go"), Dir: r.folder, Env: append(fixed, r.env...)}.Run(ctx, args...)
}
