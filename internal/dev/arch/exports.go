package arch

import (
	"go/ast"
	"go/token"
	"path"
	"slices"
	"strings"
)

// mayExportMore are the directories that may export names which no other package uses.
var mayExportMore = []string{
	"internal/simulation/overlay", "internal/simulation/counting", // their checksum identifies how work is counted
	"internal/places/hosts", // net/rpc only serves methods whose types are exported
}

// qualified is a top-level name of the package in a directory.
type qualified struct{ dir, name string }

// exports finds exported top-level names that no other package needs. A package needs those that it uses, the types that their signatures and
// exported fields reach, and the constants that belong to any of these. The names that the manual shows are used by internal/dev/documented.
func exports(sources []*source) (found []string) {
	reaches := map[qualified][]qualified{}
	var pending []qualified
	for _, s := range sources {
		pending = append(pending, usesOfOtherPackages(s)...)
		pending = append(pending, embeddedTypes(s)...)
		for _, d := range s.ownDeclarations() {
			addReached(reaches, s.dir, d)
		}
	}
	needed := map[qualified]bool{}
	for len(pending) > 0 {
		name := pending[0]
		pending = pending[1:]
		if !needed[name] {
			needed[name] = true
			pending = append(pending, reaches[name]...)
		}
	}
	for _, s := range sources {
		if s.file.Name.Name == "main" || belowAny(s.dir, mayExportMore) {
			continue
		}
		for _, d := range s.ownDeclarations() {
			for _, name := range declared(d) {
				if name.IsExported() && !needed[qualified{s.dir, name.Name}] {
					found = append(found, s.at(name.Pos(), "no other package uses %s: unexport it", name.Name))
				}
			}
		}
	}
	return found
}

// ownDeclarations returns what a file adds to its package, which is nothing for a test file.
func (s *source) ownDeclarations() []ast.Decl {
	if strings.HasSuffix(s.path, "_test.go") {
		return nil
	}
	return s.file.Decls
}

// usesOfOtherPackages returns the names of this module's packages that a file uses through its imports.
func usesOfOtherPackages(s *source) (used []qualified) {
	for n := range ast.Preorder(s.file) {
		if selector, ok := n.(*ast.SelectorExpr); ok {
			if pkg, ok := selector.X.(*ast.Ident); ok {
				used = append(used, qualified{importedAs(s, pkg.Name), selector.Sel.Name})
			}
		}
	}
	return used
}

// embeddedTypes returns the types that a file's structs embed. Their names are also those of fields, which encoding/json can only set
// if they are exported.
func embeddedTypes(s *source) (embedded []qualified) {
	for n := range ast.Preorder(s.file) {
		t, isStruct := n.(*ast.StructType)
		if !isStruct {
			continue
		}
		for _, field := range t.Fields.List {
			if names := typesIn(field.Type); len(field.Names) == 0 && len(names) > 0 {
				embedded = append(embedded, qualified{s.dir, names[0]})
			}
		}
	}
	return embedded
}

// importedAs returns the directory of the package of this module that a file imports under a name, or "".
func importedAs(s *source, name string) string {
	for _, imp := range s.file.Imports {
		imported := literal(imp.Path)
		dir, ours := strings.CutPrefix(imported+"/", modulePrefix)
		if ours && (imp.Name == nil && path.Base(imported) == name || imp.Name != nil && imp.Name.Name == name) {
			return path.Clean(dir)
		}
	}
	return ""
}

// declared returns the top-level names of a declaration.
func declared(d ast.Decl) (names []*ast.Ident) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv == nil {
			return []*ast.Ident{d.Name}
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				names = append(names, spec.Name)
			case *ast.ValueSpec:
				names = append(names, spec.Names...)
			}
		}
	}
	return names
}

// addReached notes which other names of its package a user of a declaration may have to name.
func addReached(reaches map[qualified][]qualified, dir string, d ast.Decl) {
	add := func(from string, to ...string) {
		for _, name := range to {
			reaches[qualified{dir, from}] = append(reaches[qualified{dir, from}], qualified{dir, name})
		}
	}
	if f, ok := d.(*ast.FuncDecl); ok {
		switch {
		case f.Recv == nil:
			add(f.Name.Name, typesIn(f.Type)...)
		case f.Name.IsExported():
			add(typesIn(f.Recv.List[0].Type)[0], typesIn(f.Type)...)
		}
		return
	}
	group := d.(*ast.GenDecl)
	var enumeration []string // the type of the latest constant; one without a value has the same
	for _, spec := range group.Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			add(spec.Name.Name, slices.Concat(typesIn(spec.Type), typesIn(spec.TypeParams))...)
		case *ast.ValueSpec:
			if len(spec.Values) > 0 || group.Tok == token.VAR {
				enumeration = typesIn(typeOf(spec))
			}
			for _, name := range spec.Names {
				add(name.Name, enumeration...)
				if group.Tok == token.CONST && len(enumeration) > 0 {
					add(enumeration[0], name.Name)
				}
			}
		}
	}
}

// typeOf returns the type that a declaration of values states, if any.
func typeOf(spec *ast.ValueSpec) ast.Node {
	if spec.Type != nil {
		return spec.Type
	}
	if composite, ok := spec.Values[0].(*ast.CompositeLit); ok {
		return composite.Type
	}
	return nil
}

// typesIn returns the unqualified type names in a type, apart from those of a struct's unexported fields.
func typesIn(n ast.Node) (names []string) {
	if list, isList := n.(*ast.FieldList); n == nil || isList && list == nil {
		return nil
	}
	ast.Inspect(n, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.StructType:
			for _, field := range n.Fields.List {
				if len(field.Names) == 0 || slices.ContainsFunc(field.Names, (*ast.Ident).IsExported) {
					names = append(names, typesIn(field.Type)...)
				}
			}
			return false
		case *ast.Field:
			names = append(names, typesIn(n.Type)...)
			return false
		case *ast.SelectorExpr:
			return false
		case *ast.Ident:
			names = append(names, n.Name)
		}
		return true
	})
	return names
}
