package main

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/internal/source/gomod"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

const (
	// testFolder is where the Go test goes, beside the target file.
	testFolder = "test"
	ownModule  = "github.com/whitewater-kv/whitewater"
	// unknownCheckout stands for Whitewater's source if this program doesn't know where that is.
	unknownCheckout = "/path/to/whitewater"
)

// addTestModule adds a Go test to the files of the directory dir. It is a module of its own, so that Whitewater's dependencies never
// replace those of the server. parent is the import path of dir.
func addTestModule(files map[string][]byte, dir, parent string) error {
	ownMod, err := fs.ReadFile(whitewater.Source(), "go.mod")
	if err != nil {
		return err
	}
	if files[testFolder+"/go.mod"], err = gomod.Dependent(path.Join(parent, testFolder), ownMod, checkout()); err != nil {
		return err
	}
	if files[testFolder+"/go.sum"], err = fs.ReadFile(whitewater.Source(), "go.sum"); err != nil {
		return err
	}
	files[testFolder+"/store_test.go"] = []byte(storeTest)
	if inWorkspace(dir) {
		files[testFolder+"/go.work"] = []byte(ownWorkspace)
	}
	return nil
}

// checkout returns the directory that this program was built from, if that still has Whitewater's source.
func checkout() string {
	_, file, _, _ := runtime.Caller(0)
	root := filepath.Join(file, "..", "..", "..")
	if !filepath.IsAbs(root) || gomod.Path(root) != ownModule {
		return unknownCheckout
	}
	return root
}

// inWorkspace reports whether a directory, which may not exist yet, or one of its parents has a go.work.
func inWorkspace(dir string) bool {
	dir, _ = filepath.Abs(dir) // without a current directory, no file can be written either
	for ; ; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.work")); err == nil {
			return true
		}
		if dir == filepath.Dir(dir) {
			return false
		}
	}
}

// explainTest says how to run the test that addTestModule has added to a directory.
func (a *app) explainTest(dir string) {
	folder := escape.Shell(filepath.Join(dir, testFolder))
	if checkout() == unknownCheckout {
		fmt.Fprintln(a.err, "To run it as a Go test, name your checkout of Whitewater first:")
		fmt.Fprintf(a.err, "  go mod edit -C %s -replace %s=%s\n", folder, ownModule, unknownCheckout)
	} else {
		fmt.Fprintln(a.err, "To run it as a Go test:")
	}
	fmt.Fprintf(a.err, "  go test -C %s\n", folder)
}

const ownWorkspace = `// This keeps the test out of the server's workspace, in which Whitewater's dependencies would replace those of the server.
go 1.26.0

use .
`

const storeTest = `// This test is a module of its own, so that Whitewater's dependencies never replace those of the server.
package test

import (
	"testing"

	"github.com/whitewater-kv/whitewater"
)

// TestStore builds the server in its own module, and runs it under the default load and faults.
func TestStore(t *testing.T) {
	whitewater.Test(t, whitewater.Config{Target: "../target.yaml"})
}
`
