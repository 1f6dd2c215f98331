package basebuild

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/source/revision"
)

var (
	// programExtensions are those of the files that an interpreter or a loader runs.
	programExtensions = strings.Fields(".beam .cjs .class .dll .dylib .exe .jar .js .lua .mjs .pex .phar .php .py .pyz .rb .so .ts .war .wasm")
	// dependencyDirectories have downloaded packages, or caches that an interpreter keeps up to date.
	dependencyDirectories = strings.Fields("node_modules site-packages .venv venv vendor __pycache__")
)

// checkIgnoredBuild refuses a base that would run the checkout's build output. The base gets the files that Git ignores from the checkout,
// which is right for certificates and dependencies, but not for a program that may have been built from the changed files.
func (p *Pair) checkIgnoredBuild() error {
	if p.now.Store == nil || p.now.Store.Simulate.Server != "" || len(p.base.Ignored) == 0 {
		return nil
	}
	compared := map[string]bool{revision.Below(p.checkout.Root, p.New.Target.Name): true}
	var programs []string
	for _, file := range p.now.Named {
		name := revision.Below(p.checkout.Root, file)
		compared[name] = true
		if slices.Contains(p.base.Ignored, name) && isProgram(p.checkout.Root, name) {
			programs = append(programs, name)
		}
	}
	sources := slices.DeleteFunc(slices.Clone(p.changed), func(name string) bool { return compared[name] || forReaders(name) })
	if len(programs) == 0 || len(sources) == 0 {
		return nil
	}
	return failure.Usagef("--base %s: Git ignores %s, so both sides would run the checkout's version, and the change to %s wouldn't be measured; "+
		"build the base in its own directory, and give that directory to --base", p.Title, some(programs), some(sources))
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
