package arch

import (
	"bytes"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

// The module and its tests have no type errors on the other platforms. Checking that takes seconds, whereas a build for each of
// them would compile all dependencies again.
func TestOtherSystems(t *testing.T) {
	tier.Slow(t, "it reads the source of all dependencies")
	c := typeChecker{t: t, positions: token.NewFileSet(), parsed: map[string]*ast.File{}}
	for _, platform := range []string{"darwin/arm64", "freebsd/amd64", "linux/arm64"} {
		c.check(platform, "-test", "./...")
	}
	c.check("windows/amd64", "./...")
}

// listedPackage is a package as go list describes it.
type listedPackage struct {
	ImportPath, Dir string
	DepOnly         bool
	GoFiles         []string
	ImportMap       map[string]string // for the packages that the standard library has vendored, and the variants for tests
}

// typeChecker checks the module for several platforms, and parses each file once.
type typeChecker struct {
	t         *testing.T
	positions *token.FileSet
	parsed    map[string]*ast.File
}

// check checks the packages that the arguments of go list select, and the declarations of their dependencies.
func (c typeChecker) check(platform string, args ...string) {
	system, architecture, _ := strings.Cut(platform, "/")
	checked := map[string]*types.Package{"unsafe": types.Unsafe}
	for _, p := range c.list(system, architecture, args) {
		if p.ImportPath == "unsafe" || strings.HasSuffix(p.ImportPath, ".test") { // the latter is a generated main package
			continue
		}
		path, _, _ := strings.Cut(p.ImportPath, " ") // a variant for a test is called "path [other.test]"
		config := types.Config{
			IgnoreFuncBodies: p.DepOnly,
			Importer:         checkedPackages{checked, p.ImportMap},
			Sizes:            types.SizesFor("gc", architecture),
		}
		var err error
		if checked[p.ImportPath], err = config.Check(path, c.positions, c.files(p), nil); err != nil {
			c.t.Errorf("%s: %v", platform, err)
		}
	}
}

// list returns the packages and their dependencies, each after those that it imports.
func (c typeChecker) list(system, architecture string, args []string) (all []listedPackage) {
	cmd := gocommand.New(c.t.Context(), "list", "-C", "../../..", "-tags=", "-deps", "-json=ImportPath,Dir,DepOnly,GoFiles,ImportMap")
	cmd.Args = append(cmd.Args, args...)
	cmd.Env = append(os.Environ(), "GOOS="+system, "GOARCH="+architecture, "CGO_ENABLED=0")
	var said strings.Builder
	cmd.Stderr = &said
	out, err := cmd.Output()
	for packages := json.NewDecoder(bytes.NewReader(out)); err == nil && packages.More(); {
		var p listedPackage
		err = packages.Decode(&p)
		all = append(all, p)
	}
	if err != nil || len(all) == 0 {
		c.t.Fatalf("list the packages for %s: %v\n%s", system, err, &said)
	}
	return all
}

func (c typeChecker) files(p listedPackage) (all []*ast.File) {
	for _, name := range p.GoFiles {
		path := filepath.Join(p.Dir, name)
		if c.parsed[path] == nil {
			file, err := parser.ParseFile(c.positions, path, nil, parser.SkipObjectResolution)
			if err != nil {
				c.t.Fatal(err)
			}
			c.parsed[path] = file
		}
		all = append(all, c.parsed[path])
	}
	return all
}

// checkedPackages gives a package those that were checked before it.
type checkedPackages struct {
	checked map[string]*types.Package
	renamed map[string]string
}

func (i checkedPackages) Import(path string) (*types.Package, error) {
	if vendored, ok := i.renamed[path]; ok {
		path = vendored
	}
	return i.checked[path], nil
}
