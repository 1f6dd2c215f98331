// Package gomod knows where Go modules and their packages are.
package gomod

import (
	"os"
	"path"
	"path/filepath"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
)

// Path returns the path of the module in a directory, or "" if it has no go.mod that names one.
func Path(dir string) string {
	text, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
	return modfile.ModulePath(text)
}

// Name returns the last element of a module's path, without a major version.
func Name(modulePath string) string {
	prefix, _, _ := module.SplitPathVersion(modulePath)
	return path.Base(prefix)
}

// Cached returns the directory of MODULE@VERSION in a module cache.
func Cached(cache, versioned string) string {
	name, version, _ := strings.Cut(versioned, "@")
	name, _ = module.EscapePath(name) // an invalid one isn't in any cache
	version, _ = module.EscapeVersion(version)
	return filepath.Join(cache, name+"@"+version)
}
