package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"math/rand/v2"
	"slices"
)

// harmless is the kind of the edits that change the code, but not what it does.
const harmless = "harmless"

var mirrored = map[token.Token]token.Token{
	token.LSS: token.GTR, token.GTR: token.LSS, token.LEQ: token.GEQ, token.GEQ: token.LEQ, token.EQL: token.EQL, token.NEQ: token.NEQ,
}

// rewrite finds another way to write a node: a comparison with its sides swapped, or an increment as an addition.
func (f *finder) rewrite(node ast.Node) {
	offset := f.lines.Offset
	switch n := node.(type) {
	case *ast.BinaryExpr:
		if other, compares := mirrored[n.Op]; compares && isPlain(n.X) && isPlain(n.Y) && f.lines.Line(n.Pos()) == f.lines.Line(n.End()) {
			f.add(harmless, n, edit{offset(n.Pos()), offset(n.End()), types.ExprString(n.Y) + " " + other.String() + " " + types.ExprString(n.X)})
		}
	case *ast.IncDecStmt:
		f.add(harmless, n.X, edit{offset(n.TokPos), offset(n.End()), " " + n.Tok.String()[:1] + "= 1"})
	}
}

// isPlain reports whether evaluating an expression has no effect.
func isPlain(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Ident, *ast.BasicLit:
		return true
	case *ast.SelectorExpr:
		return isPlain(e.X)
	case *ast.CallExpr:
		return types.ExprString(e.Fun) == "len" && isPlain(e.Args[0])
	}
	return false
}

// disguise returns a mistake together with some harmless edits. No two are close enough to become one hunk.
func disguise(m mistake, all []mistake, seed uint64, count int) []mistake {
	const apart = 8
	change := []mistake{m}
	for _, i := range rand.New(rand.NewPCG(seed, 1)).Perm(len(all)) {
		near := func(other mistake) bool {
			return other.file == all[i].file && max(other.line-all[i].line, all[i].line-other.last) < apart
		}
		if len(change) <= count && all[i].kind == harmless && !slices.ContainsFunc(change, near) {
			change = append(change, all[i])
		}
	}
	return change
}
