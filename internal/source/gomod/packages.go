package gomod

import (
	"bytes"
	"context"
	"encoding/json"
	"go/build"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

// Home returns the directory in which the go command must build a package, and the package's name there. A package that is given by its
// path, which may be relative to dir, is built where it is, because it may belong to another module than dir.
func Home(dir, pkg string) (home, name string) {
	path := pkg
	if build.IsLocalImport(pkg) {
		path = filepath.Join(dir, pkg)
	} else if !filepath.IsAbs(pkg) {
		return dir, pkg
	}
	switch info, err := os.Stat(path); {
	case err != nil:
		return dir, pkg
	case info.IsDir():
		return path, "."
	}
	return filepath.Dir(path), "./" + filepath.Base(path)
}

// Locate returns the absolute path of a package that is named from the directory dir, so that it can be built in its own module. It
// returns "" if the package doesn't exist, or can only be built as a dependency. An import path is first looked up in the modules that
// contain dir, and then in the requirements of the innermost one.
func Locate(ctx context.Context, dir, pkg string) string {
	switch {
	case filepath.IsAbs(pkg):
		return pkg
	case build.IsLocalImport(pkg):
		return filepath.Join(dir, pkg)
	case strings.HasSuffix(pkg, ".go") && exists(filepath.Join(dir, pkg)):
		return filepath.Join(dir, pkg)
	}
	if path := inEnclosingModule(dir, pkg); path != "" {
		return path
	}
	return inRequiredModule(ctx, dir, pkg)
}

func inEnclosingModule(dir, importPath string) string {
	for ; ; dir = filepath.Dir(dir) {
		rest, inside := strings.CutPrefix(importPath+"/", Path(dir)+"/")
		if path := filepath.Join(dir, rest); inside && exists(path) {
			return path
		}
		if dir == filepath.Dir(dir) {
			return ""
		}
	}
}

func inRequiredModule(ctx context.Context, dir, importPath string) string {
	list := gocommand.New(ctx, "list", "-deps", "-json=Dir,Module", "--", importPath)
	list.Dir = dir
	out, err := list.Output()
	if err != nil {
		return ""
	}
	var pkg listedPackage // the last one is the one that was named
	var replaced []string
	for packages := json.NewDecoder(bytes.NewReader(out)); packages.More(); {
		pkg = listedPackage{}
		if packages.Decode(&pkg) != nil {
			return ""
		}
		if pkg.Module.Main || pkg.Module.Replace != nil {
			replaced = append(replaced, pkg.Module.Path)
		}
	}
	if !pkg.Module.standsAlone(replaced) {
		return ""
	}
	return pkg.Dir
}

// listedPackage is a package as go list describes it.
type listedPackage struct {
	Dir    string
	Module listedModule
}

// listedModule is a module as go list describes it.
type listedModule struct {
	Path    string
	Main    bool // it is the module that was asked, or a part of its workspace
	Replace *listedModule
	Dir     string // "" if it is vendored
	Sum     string // "" unless it was downloaded
}

// standsAlone reports whether a module has all that a build needs. A download leaves out vendored packages and the other modules of its
// repository, and may lack a go.sum. By itself, a module would also be built without the user's own versions of the replaced modules, which
// are then what the user wants to test.
func (m listedModule) standsAlone(replaced []string) bool {
	dir := m.Dir
	isIncomplete := m.Sum != "" && (exists(filepath.Join(dir, "vendor")) || exists(filepath.Join(dir, "go.work")))
	if dir == "" || isIncomplete {
		return false
	}
	text, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	if err != nil {
		return false
	}
	file, err := modfile.Parse("go.mod", text, nil)
	if err != nil {
		return false
	}
	isMissing := func(r *modfile.Replace) bool {
		return build.IsLocalImport(r.New.Path) && !exists(filepath.Join(dir, r.New.Path, "go.mod"))
	}
	isDownloaded := func(r *modfile.Require) bool {
		return !slices.ContainsFunc(file.Replace, func(by *modfile.Replace) bool { return by.Old.Path == r.Mod.Path && by.New.Version == "" })
	}
	isOnlyReplacedByUser := func(path string) bool {
		return path != m.Path && !slices.ContainsFunc(file.Replace, func(by *modfile.Replace) bool { return by.Old.Path == path })
	}
	lacksSums := slices.ContainsFunc(file.Require, isDownloaded) && !exists(filepath.Join(dir, "go.sum"))
	return !lacksSums && !slices.ContainsFunc(file.Replace, isMissing) && !slices.ContainsFunc(replaced, isOnlyReplacedByUser)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
