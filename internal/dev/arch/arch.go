// Package arch checks design rules: which package may import which, what it may export, which calls are banned, who may compare names, and how large a
// file may be. Its test checks the whole tree, so that the documentation of the design stays true.
//
// # Compatibility
//
// Tests keep the promises of docs/COMPATIBILITY.md:
//
//   - Commands and flags: the stories in cmd/whitewater/testdata/script, and the list in surface.txt beside them.
//   - Exit codes and verdict.json: the tests of reports/summary.
//   - Scenario and matrix files: the tests of scenarios.
//   - The files of a run: the tests of reports.
//   - Stored runs: every command opens the runs in cmd/whitewater/testdata/stored, which release 0.1.0 wrote.
//   - Stored hunts: internal/search/hunt/testdata has a hunt that release 0.2.0 wrote.
//   - The Go names that the manual shows: the test of internal/dev/documented.
//
// Before a release, raise the constant release in cmd/whitewater/version.go.
package arch

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// modulePrefix is the path of this module, the start of all its imports.
const modulePrefix = "github.com/whitewater-kv/whitewater/"

// Size limits. They only catch what has clearly outgrown its purpose: tighter ones are met with long lines, not with better code.
const (
	fileLines     = 600
	testFileLines = 800
	functionLines = 100
)

// source is one parsed file.
type source struct {
	path, dir string // "checker/judge.go", "checker"
	test      bool
	fakeTime  bool // the tests of its folder run in the fake time of testing/synctest
	lines     int
	fset      *token.FileSet
	file      *ast.File
}

// judge returns all violations of the rules in the Go files of a module, in order of their place.
func judge(sources []*source) []string {
	fake := map[string]bool{}
	for _, s := range sources {
		for _, imp := range s.file.Imports {
			fake[s.dir] = fake[s.dir] || imp.Path.Value == `"testing/synctest"`
		}
	}
	var found []string
	for _, s := range sources {
		s.fakeTime = s.test && fake[s.dir]
		for _, rule := range []func(*source) []string{imports, calls, builds, sizes, shape, comments, values, messages, interfaces} {
			found = append(found, rule(s)...)
		}
	}
	found = slices.Concat(found, packageDocs(sources), names(sources))
	slices.Sort(found)
	return slices.Compact(found)
}

func read(tree fs.FS) (sources []*source, err error) {
	err = fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			if hidden := strings.IndexAny(entry.Name(), "._") == 0 && name != "."; hidden || slices.Contains([]string{"testdata", "tools", "runs"}, entry.Name()) {
				return fs.SkipDir
			}
			return nil
		}
		if path.Ext(name) != ".go" {
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		s := &source{path: name, dir: path.Dir(name), test: strings.HasSuffix(name, "_test.go") || strings.HasSuffix(path.Dir(name), "test"), fset: token.NewFileSet()}
		s.lines = strings.Count(string(text), "\n")
		s.file, err = parser.ParseFile(s.fset, name, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return fmt.Errorf("arch: %w", err)
		}
		sources = append(sources, s)
		return nil
	})
	return sources, err
}

// at returns a finding with its place.
func (s *source) at(pos token.Pos, format string, args ...any) string {
	return fmt.Sprintf("%s:%d: %s", s.path, s.fset.Position(pos).Line, fmt.Sprintf(format, args...))
}

// sizes limits the size of files and functions. Functions of tests may be long, because they often contain tables.
func sizes(s *source) (found []string) {
	limit := fileLines
	if s.test {
		limit = testFileLines
	}
	if s.lines > limit {
		found = append(found, fmt.Sprintf("%s:1: the file has %d lines, more than %d", s.path, s.lines, limit))
	}
	for _, d := range s.file.Decls {
		f, ok := d.(*ast.FuncDecl)
		if !ok || s.test {
			continue
		}
		if lines := s.fset.Position(f.End()).Line - s.fset.Position(f.Pos()).Line + 1; lines > functionLines {
			found = append(found, s.at(f.Pos(), "%s has %d lines, more than %d", f.Name.Name, lines, functionLines))
		}
	}
	return found
}

// vague are package names that don't describe a purpose.
var vague = []string{"util", "utils", "common", "helper", "helpers", "misc", "core", "types", "mock", "mocks", "pkg"}

// shape bans init functions, imports only for their side effects, and packages without a clear purpose.
func shape(s *source) (found []string) {
	if slices.Contains(vague, path.Base(s.dir)) {
		found = append(found, s.at(s.file.Package, "package %s: the name says nothing of its purpose", s.dir))
	}
	for _, imp := range s.file.Imports {
		if imp.Name == nil || imp.Name.Name != "_" && imp.Name.Name != "." {
			continue
		}
		if imp.Path.Value != `"embed"` {
			found = append(found, s.at(imp.Pos(), "import %s %s: what it does is hidden", imp.Name.Name, imp.Path.Value))
		}
	}
	for n := range ast.Preorder(s.file) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Name.Name == "init" && n.Recv == nil && !onlyPlaysRole(n.Body) {
				found = append(found, s.at(n.Pos(), "func init: call a named function instead, so that readers see when it runs"))
			}
		case *ast.InterfaceType:
			if len(n.Methods.List) == 0 {
				found = append(found, s.at(n.Pos(), "interface{}: give the payload a type, or write any where none is possible"))
			}
		}
	}
	return found
}

// onlyPlaysRole reports whether a function is a single call of role.Play, which must come before main.
func onlyPlaysRole(body *ast.BlockStmt) bool {
	if len(body.List) != 1 {
		return false
	}
	statement, ok := body.List[0].(*ast.ExprStmt)
	return ok && strings.HasPrefix(types.ExprString(statement.X), "role.Play(")
}
