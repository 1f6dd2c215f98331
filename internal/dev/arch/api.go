package arch

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/printer"
	"go/token"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// API lists the exports of all packages that other modules can import, one line each, like Go's own api files:
//
//	checker: func Judge(ctx context.Context, …) []Result
//	history: type Op struct, Node NodeID
func API(tree fs.FS) ([]string, error) {
	sources, err := read(tree)
	if err != nil {
		return nil, err
	}
	var lines []string
	for _, s := range sources {
		if !s.importable() {
			continue
		}
		for _, d := range s.file.Decls {
			for _, line := range append(exports(d), aliased(sources, s, d)...) {
				lines = append(lines, s.dir+": "+line)
			}
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines), nil
}

// importable reports whether other modules can import a file's package. That includes packages for tests, such as clustertest.
func (s *source) importable() bool {
	return !isInternal(s.dir) && s.file.Name.Name != "main" && !strings.HasSuffix(s.path, "_test.go")
}

// exports returns the lines of a declaration.
func exports(d ast.Decl) (lines []string) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Name.IsExported() && (d.Recv == nil || exported(d.Recv)) {
			lines = append(lines, text(&ast.FuncDecl{Recv: unnamed(d.Recv), Name: d.Name, Type: d.Type}))
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				if spec.Name.IsExported() {
					lines = append(lines, typeLines(spec)...)
				}
			case *ast.ValueSpec:
				for _, name := range spec.Names {
					if name.IsExported() {
						lines = append(lines, d.Tok.String()+" "+name.Name)
					}
				}
			}
		}
	}
	return lines
}

// aliased returns the lines of types that a public package takes over, under the same name, from another package of this module. To other
// programs they are the public package's own.
func aliased(sources []*source, s *source, d ast.Decl) (lines []string) {
	group, ok := d.(*ast.GenDecl)
	if !ok {
		return nil
	}
	for _, spec := range group.Specs {
		t, ok := spec.(*ast.TypeSpec)
		if !ok || !t.Assign.IsValid() {
			continue
		}
		from, ok := t.Type.(*ast.SelectorExpr)
		if !ok || from.Sel.Name != t.Name.Name {
			continue
		}
		for _, other := range sources {
			if other.test || other.dir != importedAs(s, text(from.X)) {
				continue
			}
			for _, d := range other.file.Decls {
				for _, line := range exports(d) {
					if of(line, t.Name.Name) {
						lines = append(lines, unqualified(sources, s.dir, line))
					}
				}
			}
		}
	}
	return lines
}

// importedAs returns the folder of the package of this module that a file imports under a name, or "".
func importedAs(s *source, name string) string {
	for _, imp := range s.file.Imports {
		if dir, ours := strings.CutPrefix(literal(imp.Path), Module); ours && path.Base(dir) == name {
			return dir
		}
	}
	return ""
}

// of reports whether a line is about a type, or one of its methods.
func of(line, name string) bool {
	return strings.HasPrefix(line, "type "+name+" ") || strings.HasPrefix(line, "func ("+name+") ") || strings.HasPrefix(line, "func (*"+name+") ")
}

// unqualified is a line in which types from packages below dir stand without the name of their package.
func unqualified(sources []*source, dir, line string) string {
	for _, s := range sources {
		if name, ok := strings.CutPrefix(s.dir, dir+"/"); ok {
			for _, before := range []string{" ", "(", "*", "]"} {
				line = strings.ReplaceAll(line, before+name+".", before)
			}
		}
	}
	return line
}

// typeLines returns the lines of a type and its exported fields and methods.
func typeLines(spec *ast.TypeSpec) []string {
	head, fields := "type "+spec.Name.Name+" ", (*ast.FieldList)(nil)
	switch t := spec.Type.(type) {
	case *ast.StructType:
		head, fields = head+"struct", t.Fields
	case *ast.InterfaceType:
		head, fields = head+"interface", t.Methods
	default:
		return []string{head + text(spec.Type)}
	}
	lines := []string{head}
	for _, f := range fields.List {
		for _, name := range f.Names {
			if name.IsExported() {
				lines = append(lines, fmt.Sprintf("%s, %s %s", head, name.Name, text(f.Type)))
			}
		}
		if len(f.Names) == 0 {
			lines = append(lines, head+", "+text(f.Type))
		}
	}
	return lines
}

// unnamed returns a list of parameters without their names, which callers don't depend on.
func unnamed(list *ast.FieldList) *ast.FieldList {
	if list == nil {
		return nil
	}
	bare := &ast.FieldList{}
	for _, f := range list.List {
		for range max(1, len(f.Names)) {
			bare.List = append(bare.List, &ast.Field{Type: f.Type})
		}
	}
	return bare
}

// text returns source on one line, without comments and parameter names.
func text(node ast.Node) string {
	ast.Inspect(node, func(n ast.Node) bool {
		if f, ok := n.(*ast.FuncType); ok {
			f.Params, f.Results = unnamed(f.Params), unnamed(f.Results)
		}
		return true
	})
	var b bytes.Buffer
	if err := printer.Fprint(&b, token.NewFileSet(), node); err != nil {
		return err.Error() // shows up as a difference
	}
	return strings.Join(strings.Fields(b.String()), " ")
}
