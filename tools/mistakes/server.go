package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// server is a copy of a server's source code, and of the modules that may get a mistake.
type server struct {
	root string
	dirs map[string]string // of the packages, by their import paths
}

// copyServer copies a server into a directory, and has the copy use copies of the other modules that a profile names.
func copyServer(ctx context.Context, source, main, work string, reached profile) (*server, error) {
	work, err := filepath.Abs(work)
	if err != nil {
		return nil, err
	}
	s := &server{root: filepath.Join(work, "source"), dirs: map[string]string{}}
	if err := copyAfresh(source, s.root); err != nil {
		return nil, err
	}
	main = filepath.Join(s.root, main)
	list, err := runGo(ctx, main, "list", "-deps", "-json=ImportPath,Dir,Module", ".")
	if err != nil {
		return nil, err
	}
	wanted, copied := map[string]bool{}, map[string]bool{}
	for file := range reached {
		wanted[path.Dir(file)] = true
	}
	for packages := json.NewDecoder(bytes.NewReader(list)); packages.More(); {
		var p struct {
			ImportPath, Dir string
			Module          struct{ Path, Dir string }
		}
		if err := packages.Decode(&p); err != nil {
			return nil, err
		}
		if s.dirs[p.ImportPath] = p.Dir; !wanted[p.ImportPath] || strings.HasPrefix(p.Dir, s.root) {
			continue
		}
		module := filepath.Join(s.root, "modules", p.Module.Path)
		if s.dirs[p.ImportPath] = module + strings.TrimPrefix(p.Dir, p.Module.Dir); copied[module] {
			continue
		}
		copied[module] = true
		if err := copyAfresh(p.Module.Dir, module); err != nil {
			return nil, err
		}
		relative, _ := filepath.Rel(main, module) // both are absolute; copies of the whole then have their own module
		if _, err := runGo(ctx, main, "mod", "edit", "-replace", p.Module.Path+"=./"+relative); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// copyAfresh copies a directory. An earlier copy is removed, because it may still have a mistake.
func copyAfresh(from, to string) error {
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	return os.CopyFS(to, os.DirFS(from))
}

func runGo(ctx context.Context, dir string, args ...string) ([]byte, error) {
	var said bytes.Buffer
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Stderr = dir, &said
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s in %s: %w: %s", args[0], dir, err, said.Bytes())
	}
	return out, nil
}

// path returns where a file of a profile is.
func (s *server) path(file string) string {
	return filepath.Join(s.dirs[path.Dir(file)], path.Base(file))
}

// mistakes returns all that the server can have in the code that has run.
func (s *server) mistakes(reached profile) (all []mistake, err error) {
	for _, file := range slices.Sorted(maps.Keys(reached)) {
		if s.dirs[path.Dir(file)] == "" { // such as the main package of the built-in etcd
			continue
		}
		text, err := os.ReadFile(s.path(file))
		if err != nil {
			return nil, err
		}
		found, err := mistakesIn(file, text, reached[file])
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// plant puts edits into the copy, and returns the function that takes them out again.
func (s *server) plant(change ...mistake) (undo func() error, err error) {
	edits, texts := map[string][]edit{}, map[string][]byte{}
	for _, m := range change {
		edits[s.path(m.file)] = append(edits[s.path(m.file)], m.edits...)
	}
	for file := range edits {
		if texts[file], err = os.ReadFile(file); err != nil {
			return nil, err
		}
	}
	write := func(edits map[string][]edit) (err error) {
		for file, text := range texts {
			err = errors.Join(err, os.WriteFile(file, mistake{edits: edits[file]}.apply(text), 0o644))
		}
		return err
	}
	return func() error { return write(nil) }, write(edits)
}
