package arch

import (
	"go/ast"
	"go/types"
	"slices"
)

// builds finds go commands that are started without package gocommand. go test would cache the result of a test that reaches one, although
// the source that it reads may have changed. Only queries about the settings and the required modules are exempt.
func builds(s *source) (found []string) {
	for n := range ast.Preorder(s.file) {
		call, isCall := n.(*ast.CallExpr)
		if !isCall {
			continue
		}
		words := commandWords(call)
		if len(words) > 0 && words[0] == "go" && !isQuery(words[1:]) {
			found = append(found, s.at(call.Pos(), "use package gocommand to run go: it keeps go test from caching a pass for changed code"))
		}
	}
	return found
}

// commandWords returns the program and the arguments of a call of exec.Command or exec.CommandContext. Those that aren't literals are "".
func commandWords(call *ast.CallExpr) (words []string) {
	var args []ast.Expr
	switch types.ExprString(call.Fun) {
	case "exec.Command":
		args = call.Args
	case "exec.CommandContext":
		args = call.Args[1:]
	}
	for _, arg := range args {
		word := ""
		if text, isLiteral := arg.(*ast.BasicLit); isLiteral {
			word = literal(text)
		}
		words = append(words, word)
	}
	return words
}

// isQuery reports whether a go command with these arguments reads no source code.
func isQuery(args []string) bool {
	return slices.ContainsFunc([][]string{{"env"}, {"mod", "download"}, {"list", "-m"}}, func(query []string) bool {
		return len(args) >= len(query) && slices.Equal(args[:len(query)], query)
	})
}
