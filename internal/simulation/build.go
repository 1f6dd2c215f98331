package simulation

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"go/version"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/cache"
	"github.com/whitewater-kv/whitewater/internal/simulation/counting"
	"github.com/whitewater-kv/whitewater/internal/simulation/symbols"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
)

// program is a program that was built for simulations.
type program struct {
	Title     string `json:"title"`
	Sum       string `json:"sum"`               // of everything that it was built from
	Version   string `json:"version,omitempty"` // of the server of a target file, if it has one
	path      string
	tracer    bool                // it stands for a program that it traces
	goals     []history.Assertion // in a server's source
	packages  []listed            // of a server that is built from a directory
	symbols   func() (*symbols.Table, error)
	accesses  func() (*accesses, error)
	variables func() (map[string][]symbols.Variable, error)
	counter   func() (*counting.Server, error)
	source    *sourceCode
}

// provideAll returns programs by their names, and the toolchain that has built them.
func (s *Simulator) provideAll(ctx context.Context, sources []named) (programs map[string]program, tool *toolchain, err error) {
	tool, err = s.withGo(ctx, func() (err error) {
		programs = map[string]program{}
		for _, from := range sources {
			if programs[from.as], err = s.provide(ctx, from.source); err != nil {
				return err
			}
		}
		return nil
	})
	return programs, tool, err
}

// withGo does some work with s.tool, and returns that toolchain. If the work needs a newer one, it is done again, and all programs get that one.
func (s *Simulator) withGo(ctx context.Context, work func() error) (*toolchain, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		if s.tool == nil {
			settings, err := chooseGo(ctx, s.wish, s.say)
			if err != nil {
				return nil, err
			}
			if s.tool, err = openToolchain(settings); err != nil {
				return nil, err
			}
			s.built = map[source]program{}
		}
		err := work()
		needed := neededGo(err)
		if version.Compare(needed, s.wish.atLeast) <= 0 {
			return s.tool, err
		}
		s.wish.atLeast, s.tool = needed, nil
	}
}

// provide returns a program, and builds it first if it isn't in the cache.
func (s *Simulator) provide(ctx context.Context, from source) (p program, err error) {
	if p, known := s.built[from]; known && cache.Use(p.path) {
		return p, nil
	}
	switch {
	case from.own != "":
		p, err = s.buildOwn(ctx, from)
	case from.folder != "":
		p, err = s.buildPackage(ctx, from)
	default:
		p, err = s.buildRelease(ctx, from)
	}
	if err != nil {
		return p, &cluster.EnvironmentError{Doing: "build " + from.title + " for simulations", Err: err}
	}
	p.Title, p.tracer = from.title, from.tracer
	s.tool.link(&p)
	s.built[from] = p
	return p, nil
}

// ownSum identifies a program that is built in Whitewater's module.
func (s *Simulator) ownSum(from source) (string, error) {
	sum := sha256.New()
	err := fs.WalkDir(s.Source, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !from.needs(name) {
			return err
		}
		text, err := fs.ReadFile(s.Source, name)
		fmt.Fprintf(sum, "%s %d\n", name, len(text))
		sum.Write(text)
		return err
	})
	return s.tool.sum(from.own+from.tags, string(sum.Sum(nil))), err
}

// buildOwn builds a package in Whitewater's module.
func (s *Simulator) buildOwn(ctx context.Context, from source) (program, error) {
	sum, err := s.ownSum(from)
	if err != nil {
		return program{}, err
	}
	return s.cached(from, sum, func(scratch, out string) error {
		module := filepath.Join(scratch, "module")
		if err := os.CopyFS(module, s.Source); err != nil {
			return err
		}
		defer s.announce(from)()
		r := recipe{folder: module, pkg: from.own, tags: from.tags, flags: from.flags(), server: from.server, counted: from.counted, env: []string{"GOWORK=off"}}
		if from.tracer {
			_, err := s.tool.plain(ctx, r, "build", "-trimpath", "-gcflags=all=-dwarf=false", "-ldflags=-w", "-o", out, "--", r.pkg)
			return err
		}
		return s.tool.build(ctx, r, out)
	})
}

// needs reports whether a file of Whitewater's source may be part of one of its programs.
func (from source) needs(file string) bool {
	if from.own == builtInEtcd.own || from.own == builtInEtcdutl.own {
		return file == "go.mod" || "./"+path.Dir(file) == from.own
	}
	if !from.tracer && strings.HasPrefix(file, "internal/simulation/tracer/kernel/") {
		return false
	}
	return !strings.HasSuffix(file, "_test.go") && !strings.Contains(file, "/testdata/")
}

// buildPackage compiles a package to learn whether it has changed. Only then is it linked.
func (s *Simulator) buildPackage(ctx context.Context, from source) (program, error) {
	defer s.announce(from)()
	scratch, err := cache.Scratch(s.tool.cache)
	if err != nil {
		return program{}, err
	}
	defer os.RemoveAll(scratch)
	r, err := s.recipeOf(ctx, from, scratch)
	if err != nil {
		return program{}, err
	}
	var packages []listed
	if from.server {
		if packages, err = s.tool.list(ctx, r); err != nil {
			return program{}, err
		}
		if !from.counted {
			r.flags = append(r.flags, coverFlags(packages, s.Covered...)...)
		}
	}
	compiled, err := s.tool.compile(ctx, r)
	if err != nil {
		return program{}, err
	}
	p, err := s.cached(from, s.tool.sum(compiled), func(_, out string) error { return s.tool.build(ctx, r, out) })
	if from.server && err == nil {
		p.Version, p.packages = versionOf(packages, from.version), packages
		p.goals, err = goalsOf(packages)
	}
	return p, err
}

// releaseSum identifies a program of a release of etcd.
func (s *Simulator) releaseSum(from source) string {
	return s.tool.sum(string(from.release), string(from.program))
}

func (s *Simulator) buildRelease(ctx context.Context, from source) (program, error) {
	return s.cached(from, s.releaseSum(from), func(scratch, out string) error {
		defer s.announce(from)()
		pkg, err := releases.Download(ctx, from.release, from.program, scratch)
		if err != nil {
			return err
		}
		env := []string{"GOWORK=off", "GOFLAGS=-mod=mod"}
		return s.tool.build(ctx, recipe{folder: scratch, pkg: pkg, flags: from.flags(), server: from.server, counted: from.counted, env: env}, out)
	})
}

// say shows a step of a build.
func (s *Simulator) say(step string) {
	if s.Building != nil {
		s.Building(step)
	}
}

// announce says that a build goes on, until done is called.
func (s *Simulator) announce(from source) (done func()) {
	if s.Building == nil {
		return func() {}
	}
	return releases.Announce(s.Building, from.title+": ", "compiling for simulations (the first time takes minutes)")
}

// short writes a sum for people and for names of files.
func short(sum [sha256.Size]byte) string { return hex.EncodeToString(sum[:10]) }
