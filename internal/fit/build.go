package fit

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/cache"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/source/gomod"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

// Provide builds the programs that a store lacks for a run in real time, from the packages that its target file names for simulations,
// and the images of its Compose file.
func Provide(ctx context.Context, store *target.Store) error {
	if err := ProvideImages(ctx, store, nil); err != nil {
		return err
	}
	for _, build := range store.EachBuild() {
		if err := provideServer(ctx, build); err != nil {
			return err
		}
	}
	first := store.EachBuild()[0]
	err := ProvideClient(ctx, first, false)
	store.Built = first.Built
	return err
}

// provideServer builds the package of a store's server, if its command names a missing file.
func provideServer(ctx context.Context, store *target.Store) error {
	switch {
	case store.Simulate.Server == "" || !absent(store, store.Command[0]):
		return nil
	case store.Simulate.Version != "":
		return &cluster.EnvironmentError{Doing: "build " + store.Name, Err: errors.New("simulate.version only applies to simulations"),
			Hint: "add --simulate, or build " + store.Command[0] + " yourself"}
	}
	return BuildServer(ctx, store)
}

// BuildServer builds the package of a store's server, which then takes the place of the program in its command.
func BuildServer(ctx context.Context, store *target.Store) (err error) {
	store.Built.Server, err = buildPackage(ctx, store.Folder, store.Simulate.Server, store.Simulate.Tags)
	return err
}

// ProvideClient builds the package of a store's client, if the store has no other one, or if its runs are simulated.
func ProvideClient(ctx context.Context, store *target.Store, simulated bool) (err error) {
	if pkg := store.Simulate.Client; pkg != "" && (simulated || store.Client == "" || absent(store, store.Client)) {
		store.Built.Client, err = buildPackage(ctx, store.Folder, pkg, nil)
	}
	return err
}

// absent reports whether a command is just a file beside the target file, which doesn't exist.
func absent(store *target.Store, command string) bool {
	name, beside := strings.CutPrefix(command, "{here}/")
	if !beside || strings.ContainsAny(name, " {") {
		return false
	}
	_, err := os.Stat(filepath.Join(store.Folder, name))
	return errors.Is(err, fs.ErrNotExist)
}

// built has the programs that this process has built, so that all runs of a command use the same ones.
var built = struct {
	sync.Mutex
	paths map[string]bool
}{paths: map[string]bool{}}

// buildPackage builds a Go package for this machine, and returns the path of the binary. The go command knows whether it is up to date.
func buildPackage(ctx context.Context, dir, pkg string, tags []string) (string, error) {
	programs, err := cache.Dir("programs")
	if err != nil {
		return "", &cluster.EnvironmentError{Doing: "build " + pkg, Err: err}
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", dir, pkg, tags))
	path := filepath.Join(programs, fmt.Sprintf("%x", sum[:8]), filepath.Base(filepath.Join(dir, pkg)))
	built.Lock()
	defer built.Unlock()
	if built.paths[path] {
		return path, nil
	}
	home, name := gomod.Home(dir, pkg)
	builder := gocommand.Builder{Dir: home}
	if _, err := builder.Run(ctx, "build", "-buildvcs=false", "-tags="+strings.Join(tags, ","), "-o", path, "--", name); err != nil {
		problem := &cluster.EnvironmentError{Doing: "build " + pkg, Err: err}
		if failed, ok := errors.AsType[*gocommand.Error](err); ok {
			problem.Err, problem.Tail = failed.Err, failed.Lines[max(0, len(failed.Lines)-10):]
		}
		return "", problem
	}
	built.paths[path] = true
	cache.Use(filepath.Dir(path))
	cache.DropUnused(programs)
	return path, nil
}
