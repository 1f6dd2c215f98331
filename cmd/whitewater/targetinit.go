package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater"
	python "github.com/whitewater-kv/whitewater/examples/stores/http"
	"github.com/whitewater-kv/whitewater/examples/stores/starter"
)

func targetInit(a *app) *cobra.Command {
	var inGo bool
	cmd := &cobra.Command{
		Use:   "init [DIRECTORY]",
		Short: "Create a target file to edit, with a small example store",
		Long: "Create a target file to edit, with a small example store in Python that uses the built-in HTTP client.\n\n" +
			"With --go, the example store is written in Go and includes a client program. The client program is optional: the\n" +
			"built-in HTTP, gRPC, and Redis clients also support member statuses and deterministic simulation. You only need a client\n" +
			"program for other protocols, or for operations such as watches (docs/CLIENTS.md).\n\n" +
			"--go also writes a Go test, in a module of its own, so that Whitewater never changes your server's dependencies.\n\n" +
			"If DIRECTORY already has a go.mod, --go only adds a target file, a client, and the test for your own server, in\n" +
			"DIRECTORY/" + ownFolder + ". It doesn't change the module's existing files.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			dir := "."
			if len(args) > 0 {
				dir = args[0]
			}
			return environment(a.initTarget(dir, inGo))
		},
	}
	cmd.Flags().BoolVar(&inGo, "go", false, "create a Go module, or add to an existing one; hunts simulate Go stores by default")
	return cmd
}

func (a *app) initTarget(dir string, inGo bool) error {
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil && inGo {
		return a.addToModule(dir)
	}
	files, err := starterFiles(inGo)
	if err != nil {
		return err
	}
	if !inGo {
		return a.writeAllNew(dir, files)
	}
	if err := addTestModule(files, dir, starterModule); err != nil {
		return err
	}
	if err := a.writeAllNew(dir, files); err != nil {
		return err
	}
	a.explainTest(dir)
	return nil
}

// starterModule is the path of a new store's module.
const starterModule = "mystore"

// The package for client programs, and the place of its copy.
const programPackage, programCopy = "cluster/clients/program", "client/program"

// starterFiles returns the files of a new store by their paths. The Go module gets a copy of the package for client programs, so that it
// depends on nothing.
func starterFiles(inGo bool) (map[string][]byte, error) {
	files := map[string][]byte{}
	if !inGo {
		return files, addFiles(files, python.Files, ".", ".")
	}
	if err := addFiles(files, starter.Files, ".", "."); err != nil {
		return nil, err
	}
	files["go.mod"] = []byte("module " + starterModule + "\n\ngo 1.26\n")
	files["client/main.go"] = bytes.ReplaceAll(files["client/main.go"], []byte("github.com/whitewater-kv/whitewater/"+programPackage), []byte(starterModule+"/"+programCopy))
	return files, addFiles(files, whitewater.Source(), programPackage, programCopy)
}

// addFiles adds the files below a directory, without tests, as files below another one.
func addFiles(files map[string][]byte, from fs.FS, dir, to string) error {
	return fs.WalkDir(from, dir, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !strings.HasSuffix(name, "_test.go") {
			files[path.Join(to, strings.TrimPrefix(name, dir+"/"))], err = fs.ReadFile(from, name)
		}
		return err
	})
}

// writeAllNew writes files below a directory. If one of them exists, it writes none.
func (a *app) writeAllNew(dir string, files map[string][]byte) error {
	names := slices.Sorted(maps.Keys(files))
	for _, name := range names {
		if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
			return fmt.Errorf("%s already exists; choose a new directory", filepath.Join(dir, name))
		}
	}
	for _, name := range names {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := writeNew(file, files[name]); err != nil {
			return err
		}
		fmt.Fprintln(a.err, "wrote", file)
	}
	return nil
}
