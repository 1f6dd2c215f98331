package arch

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strings"
)

var (
	// errorTexts are the fields and methods of a history's records that have the text of an error.
	errorTexts = []string{"Error", "Errors", "Unserved", "Refusal", "ReadError", "HealError"}
	// searching matches the functions of strings and regexp that look into a text.
	searching = regexp.MustCompile(`^(Contains|Has(Prefix|Suffix)|Cut|(Last)?Index|Trim(Prefix|Suffix)|EqualFold|Split|Match|Find)`)
)

// values makes checks decide by declared values: they neither search the text of an error, nor spell out its class or a kind of finding.
// Nor do they take back a violation by themselves.
func values(s *source) (found []string) {
	if s.test || !below(s.dir, "checker") {
		return nil
	}
	for _, declaration := range s.file.Decls {
		copies := errorCopies{}
		for n := range ast.Preorder(declaration) {
			copies.note(n)
			if copies.searched(n) {
				found = append(found, s.at(n.Pos(), "a check reads the text of an error: compare it with a class that package history declares"))
			}
			if takesBack(n) && s.dir != "internal/findings/excuse" && s.path != "checker/ambiguous.go" {
				found = append(found, s.at(n.Pos(), "a violation is taken back without the table of excuses: use excuse.TakeBack"))
			}
			if spellsKind(n) {
				found = append(found, s.at(n.Pos(), "a kind of finding is spelled out: declare it in internal/findings/broken"))
			}
		}
	}
	return found
}

// errorCopies has the names of the variables that were given the text of an error.
type errorCopies map[string]bool

func (copies errorCopies) note(n ast.Node) {
	for _, p := range assignments(n) {
		if name, isVariable := p.left.(*ast.Ident); isVariable {
			copies[name.Name] = copies.isError(p.right)
		}
	}
}

// isError reports whether an expression is the text of an error, or what package strings has made of one.
func (copies errorCopies) isError(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Ident:
		return copies[e.Name]
	case *ast.SelectorExpr:
		return slices.Contains(errorTexts, e.Sel.Name)
	case *ast.CallExpr:
		return copies.isError(e.Fun) || callsInto(e, "strings") && slices.ContainsFunc(e.Args, copies.isError)
	}
	return false
}

// searched reports whether a node looks into an error, or compares one with a literal. Splitting it into lines only serves to show it.
func (copies errorCopies) searched(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		return n.Op != token.ADD && copies.isError(n.X) && literal(n.Y) != ""
	case *ast.CallExpr:
		intoLines := len(n.Args) == 2 && literal(n.Args[1]) == `\n`
		return searching.MatchString(nameOf(n.Fun)) && !intoLines && slices.ContainsFunc(n.Args, copies.isError)
	}
	return false
}

// takesBack reports whether a node calls verdict.Result.Excuse.
func takesBack(n ast.Node) bool {
	call, isCall := n.(*ast.CallExpr)
	return isCall && nameOf(call.Fun) == "Excuse"
}

// spellsKind reports whether a node makes a finding from a literal, or gives one to a variable or field for a kind.
func spellsKind(n ast.Node) bool {
	if call, isCall := n.(*ast.CallExpr); isCall && callsInto(call, "verdict") {
		return strings.HasPrefix(nameOf(call.Fun), "Of") && literal(call.Args[0]) != ""
	}
	return slices.ContainsFunc(assignments(n), func(p assignment) bool {
		return strings.EqualFold(nameOf(p.left), "kind") && literal(p.right) != ""
	})
}

type assignment struct{ left, right ast.Expr }

// assignments returns the values that a statement, or a field of a composite literal, gives to names.
func assignments(n ast.Node) (all []assignment) {
	switch n := n.(type) {
	case *ast.KeyValueExpr:
		all = append(all, assignment{&ast.SelectorExpr{Sel: ast.NewIdent(nameOf(n.Key))}, n.Value})
	case *ast.AssignStmt:
		for i, right := range n.Rhs {
			all = append(all, assignment{n.Lhs[i], right})
		}
	}
	return all
}

func callsInto(call *ast.CallExpr, pkg string) bool {
	function, qualified := call.Fun.(*ast.SelectorExpr)
	return qualified && nameOf(function.X) == pkg
}

// nameOf returns the last name in an expression such as a or a.b, and "" for any other.
func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

// literal returns a string literal as it is written between its quotes, and "" for any other expression.
func literal(e ast.Expr) string {
	if text, is := e.(*ast.BasicLit); is && text.Kind == token.STRING {
		return text.Value[1 : len(text.Value)-1]
	}
	return ""
}
