package arch

import (
	"cmp"
	"go/ast"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"
)

// catalog is a kind of thing that only its owners may know by name.
type catalog struct {
	kind, instead string
	owners        []string // the first one declares the names
	// holder matches the expressions that hold such a name. Most names are common words, which only count if they are compared with one.
	holder *regexp.Regexp
	// entry matches the name of an entry where it is taken from the catalog.
	entry *regexp.Regexp
}

var catalogs = []catalog{
	{
		kind: "store", instead: "ask for one of its traits",
		owners: []string{"internal/stores/traits", "cluster/etcd", "cluster/memkv"},
		holder: regexp.MustCompile(`(?i)\b(target|driver|store)(\.Name)?$`),
		entry:  regexp.MustCompile(`^(etcd|memkv)\.Driver\.Name$`),
	},
	{
		kind: "fault", instead: "ask for its effects or levers",
		owners: []string{"nemesis", "internal/text/faultnames"},
		holder: regexp.MustCompile(`(?i)\b(faults?|(f|faults?)\.Name|step\.Do|Faults\.Random)$`),
		entry:  regexp.MustCompile(`^nemesis\.\w+\.Name$`),
	},
	{
		kind: "workload", instead: "declare a trait in the workload",
		owners: []string{"workloads"},
		holder: regexp.MustCompile(`(?i)\b(workloads?|(w|workloads?)\.Name|Unusual)$`),
		entry:  regexp.MustCompile(`^workloads\.\w+\.(Name|Prefix)$`),
	},
}

// mayCompareNames has the other files that may compare names, each with the reason.
var mayCompareNames = map[string]string{
	"history/older.go":                        "it reads stored runs, which have no traits or effects",
	"history/history.go":                      "stored runs have the name of the edges workload among their unusual operations",
	"checker/internal/health/isolation.go":    "stored faults have no effect that tells a partition from the loss of all packets",
	"internal/search/internal/reduce/case.go": "a step of the script stands for a field of the scenario",
	"scenarios/sites.go":                      "a partition of a site is part of the file format, and scenarios can't import nemesis",
	"scenarios/upgrades.go":                   "the order of upgrades and downgrades is part of the file format, too",
	"cmd/whitewater/benchmark.go":             "it has the subcommands of etcd's benchmark tool, some of which are named like workloads",
	"cmd/whitewater/benchmarknotes.go":        "it has the notes on those subcommands",
	"cmd/whitewater/list.go":                  "a built-in scenario is named like its fault",
	"cmd/whitewater/typed.go":                 "one of the benchmark tool's subcommands ignores its arguments",
}

// names forbids branching on the name of a store, fault, or workload outside its owners. Making a step or a load with a name is fine.
func names(sources []*source) (found []string) {
	sources = slices.DeleteFunc(slices.Clone(sources), func(s *source) bool { return s.test })
	for _, c := range catalogs {
		known := namesOf(c, sources)
		for _, s := range sources {
			if mayCompareNames[s.path] == "" && !belowAny(s.dir, c.owners) {
				found = append(found, known.comparisons(s)...)
			}
		}
	}
	return found
}

// knownNames has the names of a catalog, and the constants and variables that stand for them.
type knownNames struct {
	catalog
	all     []string
	aliases map[string]string // by package and identifier: "runner.etcdName"
}

func namesOf(c catalog, sources []*source) *knownNames {
	k := &knownNames{catalog: c, aliases: map[string]string{}}
	for _, s := range sources {
		if s.dir == c.owners[0] {
			k.all = append(k.all, declaredNames(s.file)...)
		}
	}
	for _, s := range sources {
		for _, declaration := range s.file.Decls {
			if _, isFunction := declaration.(*ast.FuncDecl); !isFunction {
				k.noteAliases(s, declaration, k.aliases)
			}
		}
	}
	return k
}

// declaredNames returns the names that a file gives to faults and workloads, and those in its table of stores.
func declaredNames(file *ast.File) (all []string) {
	for n := range ast.Preorder(file) {
		if call, isCall := n.(*ast.CallExpr); isCall && nameOf(call.Fun) == "combine" {
			all = append(all, literal(call.Args[0]))
		}
		composite, isComposite := n.(*ast.CompositeLit)
		if !isComposite {
			continue
		}
		table, isMap := composite.Type.(*ast.MapType)
		for _, element := range composite.Elts {
			switch field, keyed := element.(*ast.KeyValueExpr); {
			case !keyed:
			case isMap && nameOf(table.Value) == "Set":
				all = append(all, literal(field.Key))
			case nameOf(field.Key) == "Name" && slices.Contains([]string{"Fault", "Workload"}, nameOf(composite.Type)):
				all = append(all, literal(field.Value))
			}
		}
	}
	return slices.DeleteFunc(all, func(name string) bool { return name == "" })
}

// noteAliases adds the constants and variables that a declaration sets to a name, or to a list with one. One of another type,
// such as the name of a program, means something else.
func (k *knownNames) noteAliases(s *source, declaration ast.Decl, aliases map[string]string) {
	for n := range ast.Preorder(declaration) {
		given := assignments(n)
		if spec, declares := n.(*ast.ValueSpec); declares && (spec.Type == nil || nameOf(spec.Type) == "string") {
			for i, value := range spec.Values {
				given = append(given, assignment{spec.Names[i], value})
			}
		}
		for _, a := range given {
			variable, isVariable := a.left.(*ast.Ident)
			if name := k.nameIn(s, a.right, aliases); isVariable && name != "" {
				aliases[path.Base(s.dir)+"."+variable.Name] = name
			}
		}
	}
}

// nameIn returns the name that an expression stands for, or the first one of a list, or "".
func (k *knownNames) nameIn(s *source, e ast.Expr, local map[string]string) string {
	written := selectors(e)
	switch e := e.(type) {
	case *ast.BasicLit:
		if slices.Contains(k.all, literal(e)) {
			return literal(e)
		}
	case *ast.CompositeLit:
		for _, element := range e.Elts {
			if name := k.nameIn(s, element, local); name != "" {
				return name
			}
		}
	case *ast.Ident:
		written = path.Base(s.dir) + "." + e.Name
	}
	if k.entry.MatchString(written) {
		return written
	}
	return cmp.Or(local[written], k.aliases[written])
}

// comparisons returns a finding for each comparison with a name in a file.
func (k *knownNames) comparisons(s *source) (found []string) {
	for _, declaration := range s.file.Decls {
		local := map[string]string{}
		k.noteAliases(s, declaration, local)
		for n := range ast.Preorder(declaration) {
			for _, pair := range compared(n) {
				for i, side := range pair {
					if name := k.nameIn(s, side, local); name != "" && k.isMeant(name, pair[1-i]) {
						found = append(found, s.at(side.Pos(), "the name of a %s is compared with %s: %s", k.kind, name, k.instead))
					}
				}
			}
		}
	}
	return found
}

// unambiguous matches the names that are no common words. The api of a target file is the exception, because it may be etcd.
var unambiguous = regexp.MustCompile(`-|^etcd$|^memkv$`)

// isMeant reports whether a name that is compared with an expression is that of a catalog's entry, and not just the same word.
func (k *knownNames) isMeant(name string, other ast.Expr) bool {
	if k.entry.MatchString(name) || k.holder.MatchString(selectors(other)) {
		return true
	}
	return unambiguous.MatchString(name) && !slices.Contains([]string{"API", "Protocol"}, nameOf(other))
}

// comparing matches the functions of slices and strings that compare their two arguments.
var comparing = regexp.MustCompile(`^(slices|strings)\.(Contains|Index|Equal|EqualFold|Compare|(Has|Cut)(Prefix|Suffix))$`)

// compared returns the pairs of expressions that a node compares.
func compared(n ast.Node) (pairs [][2]ast.Expr) {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		if n.Op == token.EQL || n.Op == token.NEQ {
			pairs = append(pairs, [2]ast.Expr{n.X, n.Y})
		}
	case *ast.CallExpr:
		if comparing.MatchString(selectors(n.Fun)) && len(n.Args) == 2 {
			pairs = append(pairs, [2]ast.Expr(n.Args))
		}
	case *ast.SwitchStmt:
		for _, clause := range n.Body.List {
			for _, value := range clause.(*ast.CaseClause).List {
				if n.Tag != nil {
					pairs = append(pairs, [2]ast.Expr{n.Tag, value})
				}
			}
		}
	}
	return pairs
}

// selectors returns an expression such as a.b[i].c as "a.b.c". Parts of any other form are left out.
func selectors(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return strings.TrimPrefix(selectors(e.X)+"."+e.Sel.Name, ".")
	case *ast.IndexExpr:
		return selectors(e.X)
	}
	return nameOf(e)
}
