package main

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// mistake is one small change of a file. It keeps every line where it is, and every variable in use.
type mistake struct {
	file       string // with the import path of its package
	line, last int
	kind       string
	code       string // that is left out or changed
	edits      []edit
}

// edit replaces some bytes of a file.
type edit struct {
	from, to int
	text     string
}

// The kinds of mistakes.
const (
	noSync   = "sync left out"
	noLock   = "lock left out"
	noCheck  = "error check left out"
	noCall   = "call left out"
	offByOne = "off by one"
)

// apply returns the text of the file with the mistake.
func (m mistake) apply(text []byte) []byte {
	for _, e := range slices.Backward(slices.SortedStableFunc(slices.Values(m.edits), func(a, b edit) int { return cmp.Compare(a.from, b.from) })) {
		text = slices.Concat(text[:e.from], []byte(e.text), text[e.to:])
	}
	return text
}

var (
	syncs     = regexp.MustCompile(`(?i)^(f|fdata)?sync(dir)?$`)
	errorName = regexp.MustCompile(`(?i)err\d*$`)
	// Logs and metrics are no part of a store's promises.
	reporting = regexp.MustCompile(`^((Debug|Info|Warn|Warning|Error|Print|Fatal|Panic)(f|ln)?|panic|Inc|Dec|Observe|MustRegister|Step|Log\w*)$`)
	unlocks   = map[string]string{"Lock": "Unlock", "RLock": "RUnlock"}
	neighbors = map[token.Token]token.Token{token.LSS: token.LEQ, token.LEQ: token.LSS, token.GTR: token.GEQ, token.GEQ: token.GTR}
)

// finder collects the mistakes that a file can have.
type finder struct {
	name    string
	lines   *token.File
	reached []block
	found   []mistake
}

// mistakesIn returns those that a file can have in the code that has run.
func mistakesIn(name string, text []byte, reached []block) ([]mistake, error) {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	f := &finder{name: name, lines: positions.File(file.Pos()), reached: reached}
	for _, decl := range file.Decls {
		if function, is := decl.(*ast.FuncDecl); is && function.Body != nil && function.Name.Name != "init" {
			ast.Inspect(function.Body, func(node ast.Node) bool { return f.visit(node, function.Body) })
		}
	}
	return f.found, nil
}

func (f *finder) visit(node ast.Node, function *ast.BlockStmt) bool {
	f.rewrite(node)
	switch n := node.(type) {
	case *ast.BlockStmt:
		f.statements(n.List, function)
	case *ast.CaseClause:
		f.statements(n.Body, function)
	case *ast.CommClause:
		f.statements(n.Body, function)
	case *ast.IfStmt:
		if c, is := n.Cond.(*ast.BinaryExpr); is && c.Op == token.NEQ && errorName.MatchString(types.ExprString(c.X)) && types.ExprString(c.Y) == "nil" {
			f.add(noCheck, c, f.around(c, "false && ", "")...)
		}
	case *ast.BinaryExpr:
		if other, has := neighbors[n.Op]; has {
			at := f.lines.Offset(n.OpPos)
			f.add(offByOne, n, edit{at, at + len(n.Op.String()), other.String()})
		}
	case *ast.AssignStmt:
		if len(n.Lhs) == 1 {
			f.sync(n.Rhs[0])
		}
	case *ast.ReturnStmt:
		if len(n.Results) > 0 {
			f.sync(n.Results[len(n.Results)-1])
		}
	}
	return true
}

// statements finds the calls in a list whose results aren't used.
func (f *finder) statements(list []ast.Stmt, function *ast.BlockStmt) {
	for _, s := range list {
		statement, is := s.(*ast.ExprStmt)
		if !is {
			continue
		}
		switch receiver, name := callee(statement.X); {
		case name == "" || reporting.MatchString(name) || strings.HasSuffix(name, "Unlock") || isMetric(statement.X):
		case unlocks[name] != "":
			f.lock(statement, receiver, name, function)
		case syncs.MatchString(name):
			f.add(noSync, statement.X, f.leaveOut(statement)...)
		default:
			f.add(noCall, statement.X, f.leaveOut(statement)...)
		}
	}
}

// isMetric reports whether a call changes a gauge or a counter of Prometheus, which take a float64.
func isMetric(call ast.Expr) bool {
	_, name := callee(call)
	text := types.ExprString(call)
	return (name == "Set" || name == "Add" || name == "Sub") && (strings.Contains(text, "(float64(") || strings.Contains(text, "With"))
}

// lock leaves out a lock wherever a function takes or releases it. One that another function releases is left alone.
func (f *finder) lock(first *ast.ExprStmt, mutex, take string, function *ast.BlockStmt) {
	var edits []edit
	released := false
	ast.Inspect(function, func(node ast.Node) bool {
		var call ast.Expr
		switch s := node.(type) {
		case *ast.ExprStmt:
			call = s.X
		case *ast.DeferStmt:
			call = s.Call
		}
		if receiver, name := callee(call); receiver == mutex && (name == take || name == unlocks[take]) {
			edits, released = append(edits, f.leaveOut(node)...), released || name != take
		}
		return true
	})
	if released && edits[0].from == f.lines.Offset(first.Pos()) {
		f.add(noLock, first.X, edits...)
	}
}

// sync has a sync report success without doing anything.
func (f *finder) sync(call ast.Expr) {
	if _, name := callee(call); syncs.MatchString(name) {
		f.add(noSync, call, f.around(call, "func() error { if false { return ", " }; return nil }()")...)
	}
}

// callee returns the name of the function that an expression calls, and what stands before its dot. The name is "" for anything else.
func callee(e ast.Expr) (receiver, name string) {
	if call, is := e.(*ast.CallExpr); is {
		switch fun := call.Fun.(type) {
		case *ast.Ident:
			return "", fun.Name
		case *ast.SelectorExpr:
			return types.ExprString(fun.X), fun.Sel.Name
		}
	}
	return "", ""
}

func (f *finder) leaveOut(statement ast.Node) []edit { return f.around(statement, "if false { ", " }") }

func (f *finder) around(node ast.Node, before, after string) []edit {
	from, to := f.lines.Offset(node.Pos()), f.lines.Offset(node.End())
	return []edit{{from, from, before}, {to, to, after}}
}

func (f *finder) add(kind string, code ast.Expr, edits ...edit) {
	if at := f.lines.Position(code.Pos()); reaches(f.reached, at) {
		f.found = append(f.found, mistake{f.name, at.Line, f.lines.Line(f.lines.Pos(edits[len(edits)-1].to)), kind, types.ExprString(code), edits})
	}
}

// draw returns some different mistakes. The kinds take turns, or there would hardly be a sync among them. A higher count only adds to them.
func draw(all []mistake, seed uint64, count int) (drawn []mistake) {
	left := slices.DeleteFunc(slices.Clone(all), func(m mistake) bool { return m.kind == harmless })
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(left), func(i, j int) { left[i], left[j] = left[j], left[i] })
	kinds := []string{noCall, offByOne, noLock, noCheck, noSync}
	for turn := 0; len(drawn) < count && len(left) > 0; turn++ {
		if i := slices.IndexFunc(left, func(m mistake) bool { return m.kind == kinds[turn%len(kinds)] }); i >= 0 {
			drawn, left = append(drawn, left[i]), slices.Delete(left, i, i+1)
		}
	}
	return drawn
}
