package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

// listedPackage is a package as go list describes it.
type listedPackage struct {
	ImportPath, Dir           string
	TestGoFiles, XTestGoFiles []string
}

// listPackages returns the packages of ./...
func listPackages() (all []listedPackage, err error) {
	list := gocommand.New(context.Background(), "list", "-find", "-json=ImportPath,Dir,TestGoFiles,XTestGoFiles", "./...")
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	for packages := json.NewDecoder(bytes.NewReader(out)); packages.More(); {
		var p listedPackage
		if err := packages.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		all = append(all, p)
	}
	return all, nil
}

var testName = regexp.MustCompile(`^(Test|Fuzz)($|\P{Ll})`)

// declaredTests returns the package's tests, fuzz tests, and examples with an output. It reads them from the source, so that it also
// finds those which a TestMain or a flag has kept from running.
func (p listedPackage) declaredTests() (all []test, err error) {
	for _, name := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.ParseComments)
		if err != nil {
			return nil, err
		}
		for _, declaration := range file.Decls {
			f, isFunction := declaration.(*ast.FuncDecl)
			if isFunction && f.Recv == nil && isTest(f.Name.Name) {
				all = append(all, test{p.ImportPath, f.Name.Name})
			}
		}
		for _, example := range doc.Examples(file) {
			if example.Output != "" || example.EmptyOutput {
				all = append(all, test{p.ImportPath, "Example" + example.Name})
			}
		}
	}
	return all, nil
}

func isTest(function string) bool { return testName.MatchString(function) && function != "TestMain" }
