package builds

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

var (
	// programExtensions are those of the files that an interpreter or a loader runs.
	programExtensions = strings.Fields(".bash .beam .cjs .class .dll .dylib .exe .jar .js .lua .mjs .pex .phar .php .pl .py .pyz .rb .sh .so .ts .war .wasm")
	// dependencyDirectories have downloaded packages, or caches that an interpreter keeps up to date.
	dependencyDirectories = strings.Fields("node_modules site-packages .venv venv vendor __pycache__")
)

// IsProgram reports whether a file below the root of a checkout is code that can be run, and isn't a dependency.
func IsProgram(root, name string) bool {
	for dir := range strings.SplitSeq(name, "/") {
		if slices.Contains(dependencyDirectories, dir) {
			return false
		}
	}
	info, err := os.Stat(filepath.Join(root, name))
	return err == nil && (info.Mode()&0o111 != 0 || slices.Contains(programExtensions, filepath.Ext(name)))
}
