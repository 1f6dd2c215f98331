package simulation

import (
	"context"
	"fmt"
	"go/version"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/machine/cache"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/source/change"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
)

// Files returns all that the server and the client of a run are built from. It compiles nothing.
func (s *Simulator) Files(ctx context.Context, cfg Config) (*change.Build, error) {
	if fit.TracedOf(cfg.Scenario, cfg.Target).Server {
		return nil, needsSource("a comparison of two builds")
	}
	sources, err := sourcesOf(cfg, nil)
	if err != nil {
		return nil, err
	}
	b := &change.Build{Files: map[string]change.File{}, Packages: map[string]string{}}
	_, err = s.withGo(ctx, func() error {
		for _, from := range slices.Backward(sources) { // what both have belongs to the server
			if from.as != inside.Server && from.as != inside.Client || from.tracer {
				continue
			}
			if err := s.addFiles(ctx, b, from); err != nil {
				return &cluster.EnvironmentError{Doing: "list the files of " + from.title, Err: err}
			}
		}
		return nil
	})
	return b, err
}

func (s *Simulator) addFiles(ctx context.Context, b *change.Build, from named) error {
	scratch, err := cache.Scratch(s.tool.cache)
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	r, err := s.recipeOf(ctx, from.source, scratch)
	if err != nil {
		return err
	}
	packages, err := s.tool.list(ctx, r)
	if err != nil {
		return err
	}
	for _, p := range packages {
		if b.Packages[p.ImportPath] = p.Name; p.Module.Path == "" {
			continue
		}
		for _, name := range slices.Concat(p.GoFiles, p.SFiles, p.EmbedFiles) {
			file := change.File{Path: filepath.Join(p.Dir, name), Beside: from.as != inside.Server}
			if file.Text, err = os.ReadFile(file.Path); err != nil {
				return err
			}
			b.Files[path.Join(p.ImportPath, name)] = file
		}
	}
	if main := packages[len(packages)-1]; from.as == inside.Server { // the language version changes what loops and the runtime do
		b.Main = main.ImportPath
		b.Files["the version of Go in go.mod"] = change.File{Text: fmt.Appendln(nil, version.Lang("go"+main.Module.GoVersion), main.DefaultGODEBUG)}
	}
	return nil
}

// recipeOf returns how a program is built. It may write into the directory scratch.
func (s *Simulator) recipeOf(ctx context.Context, from source, scratch string) (r recipe, err error) {
	switch {
	case from.own != "":
		r = recipe{folder: filepath.Join(scratch, "module"), pkg: from.own, env: []string{"GOWORK=off"}}
		return r, os.CopyFS(r.folder, s.Source)
	case from.folder == "":
		r = recipe{folder: scratch, env: []string{"GOWORK=off", "GOFLAGS=-mod=mod"}}
		r.pkg, err = releases.Download(ctx, from.release, from.program, scratch)
		return r, err
	case from.version != "":
		return s.tool.withVersion(ctx, from.recipe(), from.version, scratch)
	}
	return from.recipe(), nil
}
