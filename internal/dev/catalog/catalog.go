// Package catalog lets a test find values that were declared for a catalog, and then not added to it.
package catalog

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

// Complete fails a test if a list lacks a package's variable whose value is a literal of some type. The list is a variable of the package
// under test. The other variables are in the source files that match a pattern. Some are left out of the list on purpose.
func Complete(t testing.TB, list, typeName, pattern string, leftOut ...string) {
	t.Helper()
	listed := map[string]bool{}
	for _, name := range leftOut {
		listed[name] = true
	}
	for _, v := range variables(t, "*.go") {
		if v.name == list {
			for n := range ast.Preorder(v.value) {
				listed[nameOf(n)] = true
			}
		}
	}
	found := 0
	for _, v := range variables(t, pattern) {
		literal, ok := v.value.(*ast.CompositeLit)
		if !ok || nameOf(literal.Type) != typeName {
			continue
		}
		found++
		name := v.name
		if filepath.Dir(v.file) != "." {
			name = v.pkg + "." + name
		}
		if !listed[name] {
			t.Errorf("%s: add %s to %s", v.file, name, list)
		}
	}
	if found == 0 {
		t.Errorf("%s has no variable of type %s", pattern, typeName)
	}
}

type variable struct {
	file, pkg, name string
	value           ast.Expr
}

// variables returns those at the top level of the source files that match a pattern.
func variables(t testing.TB, pattern string) (all []variable) {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if spec, ok := n.(*ast.ValueSpec); ok && len(spec.Values) == len(spec.Names) {
				for i, name := range spec.Names {
					all = append(all, variable{path, file.Name.Name, name.Name, spec.Values[i]})
				}
			}
			_, local := n.(*ast.BlockStmt)
			return !local
		})
	}
	return all
}

// nameOf returns the name that a node is, with its package if it has one; "" = it is something else.
func nameOf(n ast.Node) string {
	switch n := n.(type) {
	case *ast.Ident:
		return n.Name
	case *ast.SelectorExpr:
		return nameOf(n.X) + "." + n.Sel.Name
	}
	return ""
}
