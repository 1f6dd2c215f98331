package builds

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

var (
	// programExtensions are those of the files that an interpreter or a loader runs.
	programExtensions = strings.Fields(".bash .beam .cjs .class .dll .dylib .exe .jar .js .lua .mjs .pex .phar .php .pl .py .pyz .rb .sh .so .ts .war .wasm")
	// dependencyDirectories have downloaded packages, or caches that an interpreter keeps up to date.
	dependencyDirectories = strings.Fields("node_modules site-packages .venv venv vendor __pycache__")
)

// LentPrograms returns the programs that a revision only has because Git ignores them, so that they are the checkout's. store is the build's
// own, and may be nil.
func (b *Build) LentPrograms(store *target.Store) []string {
	if store == nil || store.Simulate.Server != "" || b.Checkout == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(b.Source.Ignored), func(name string) bool { return !isProgram(b.Checkout.Root, name) })
}

// isProgram reports whether a file below the root of a checkout is code that can be run, and isn't a dependency.
func isProgram(root, name string) bool {
	for dir := range strings.SplitSeq(name, "/") {
		if slices.Contains(dependencyDirectories, dir) {
			return false
		}
	}
	info, err := os.Stat(filepath.Join(root, name))
	return err == nil && (info.Mode()&0o111 != 0 || slices.Contains(programExtensions, filepath.Ext(name)))
}
