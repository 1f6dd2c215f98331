package arch

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// interfaces makes sure that other modules can implement the exported interfaces of public packages.
func interfaces(s *source) (found []string) {
	if s.test || isInternal(s.dir) {
		return nil
	}
	for _, declaration := range s.file.Decls {
		group, isGroup := declaration.(*ast.GenDecl)
		if !isGroup || group.Tok != token.TYPE {
			continue
		}
		for _, spec := range group.Specs {
			t := spec.(*ast.TypeSpec)
			if methods, is := t.Type.(*ast.InterfaceType); is && t.Name.IsExported() {
				for _, name := range hiddenNames(s, methods) {
					found = append(found, s.at(name.Pos(), "other modules can't implement %s, because they can't name %s: export it, or an alias", t.Name.Name, types.ExprString(name)))
				}
			}
		}
	}
	return found
}

// hiddenNames returns the unexported methods of an interface, and the unexported or internal types in its signatures.
func hiddenNames(s *source, t *ast.InterfaceType) (hidden []ast.Expr) {
	var visit func(ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Field: // the names of parameters don't matter
			ast.Inspect(n.Type, visit)
			return false
		case *ast.SelectorExpr:
			if isInternal(importedAs(s, nameOf(n.X))) {
				hidden = append(hidden, n)
			}
			return false
		case *ast.Ident:
			if !n.IsExported() && types.Universe.Lookup(n.Name) == nil {
				hidden = append(hidden, n)
			}
		}
		return true
	}
	for _, method := range t.Methods.List {
		for _, name := range method.Names {
			visit(name)
		}
		visit(method)
	}
	return hidden
}

func isInternal(dir string) bool { return slices.Contains(strings.Split(dir, "/"), "internal") }
