package simulation

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/build"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/source/gomod"
	"github.com/whitewater-kv/whitewater/internal/stores/antithesis"
)

// recipe says how the go command builds a program.
type recipe struct {
	folder, pkg string
	tags        string // besides the overlay's, with commas between them
	flags, env  []string
	server      bool // it gets what debuggers need
	counted     bool // it gets the overlay for counting instead
}

// recipe returns how a package is built as its module has it. A package that is given by its directory may be in a module of its own.
func (from source) recipe() recipe {
	r := recipe{tags: from.tags, server: from.server, counted: from.counted}
	r.folder, r.pkg = gomod.Home(from.folder, from.pkg)
	return r
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// listed is a package as go list describes it.
type listed struct {
	ImportPath, Name, Dir, DefaultGODEBUG string
	GoFiles, SFiles, EmbedFiles, Imports  []string
	Module                                struct {
		Path, Version, Dir, GoVersion string
		Main                          bool
		Replace                       *struct{ Version string }
	}
}

// list returns the packages of a program, with its main package last.
func (t *toolchain) list(ctx context.Context, r recipe) (all []listed, err error) {
	out, err := t.run(ctx, r, "list", "-deps", "-json=ImportPath,Name,Dir,DefaultGODEBUG,GoFiles,SFiles,EmbedFiles,Imports,Module", "--", r.pkg)
	for packages := json.NewDecoder(bytes.NewReader(out)); err == nil && packages.More(); {
		var p listed
		err = packages.Decode(&p)
		all = append(all, p)
	}
	if err == nil && len(all) == 0 {
		err = fmt.Errorf("%s is not a single main package", r.pkg)
	}
	return all, err
}

// raftModule matches the paths of Raft libraries and of their log stores.
var raftModule = regexp.MustCompile(`(?i)(^|[^d])raft|dragonboat`)

// announceAccesses are the compiler's flags that have a package tell the runtime of each access to memory. In package overlay, the functions
// that were meant for the memory sanitizer look for data races instead.
const announceAccesses = "-msan -d=checkptr=0"

// coverFlags give counters to a server's own code, and have it announce its accesses. That is the code of its module, of its Raft
// libraries, and of etcd's modules, such as bbolt. Further packages only get counters.
func coverFlags(packages []listed, further ...string) []string {
	patterns := []string{"work", "go.etcd.io/..."}
	for _, p := range packages {
		m := p.Module
		wanted := m.Path == packages[len(packages)-1].Module.Path || raftModule.MatchString(m.Path)
		if wanted && m.Path != "" && !m.Main && !strings.HasPrefix(m.Path, "go.etcd.io/") && !slices.Contains(patterns, m.Path+"/...") {
			patterns = append(patterns, m.Path+"/...")
		}
	}
	counted := slices.Clone(patterns)
	for _, p := range packages {
		within := func(pattern string) bool {
			return strings.HasPrefix(p.ImportPath+"/", strings.TrimSuffix(pattern, "..."))
		}
		if slices.Contains(further, p.ImportPath) && !p.Module.Main && !slices.ContainsFunc(patterns, within) {
			counted = append(counted, p.ImportPath)
		}
	}
	flags := []string{"-cover", "-coverpkg=" + strings.Join(counted, ",")}
	for _, pattern := range patterns {
		flags = append(flags, "-gcflags="+pattern+"="+announceAccesses)
	}
	return flags
}

// versionOf names the version of a server for the result of a run, or returns "" if it has none. chosen is source.version.
func versionOf(packages []listed, chosen string) string {
	if module, version, found := strings.Cut(chosen, "@"); found && !filepath.IsAbs(chosen) {
		return "with " + path.Base(majorSuffix.ReplaceAllString(module, "")) + " " + strings.TrimPrefix(version, "v")
	}
	m := packages[len(packages)-1].Module
	if m.Replace != nil {
		m.Version = m.Replace.Version
	}
	return strings.TrimPrefix(m.Version, "v")
}

var (
	majorSuffix = regexp.MustCompile(`/v\d+$`)
	bareRelease = regexp.MustCompile(`^\d+\.\d+`)
)

// goalsOf returns the "sometimes" and "reachable" assertions in a server's source, if it is built with an Antithesis SDK that reports them.
func goalsOf(packages []listed) (all []history.Assertion, err error) {
	if !slices.ContainsFunc(packages, func(p listed) bool {
		return p.ImportPath == antithesis.Package && slices.Contains(p.GoFiles, "assert.go")
	}) {
		return nil, nil // build tags have turned it off
	}
	for _, p := range packages {
		if !slices.Contains(p.Imports, antithesis.Package) || p.Module.Path == antithesis.Module {
			continue
		}
		for _, name := range p.GoFiles {
			source, err := os.ReadFile(filepath.Join(p.Dir, name))
			if err != nil {
				return nil, err
			}
			goals, err := antithesis.Goals(path.Join(p.ImportPath, name), source)
			if err != nil {
				return nil, err
			}
			all = append(all, goals...)
		}
	}
	return all, nil
}

// withVersion returns a recipe that builds with another version of a module, as source.version says. It changes copies of go.mod and go.sum,
// in the directory scratch.
func (t *toolchain) withVersion(ctx context.Context, r recipe, version, scratch string) (recipe, error) {
	r.env = append(r.env, "GOWORK=off")
	edited, err := t.copyModule(ctx, r, scratch)
	if err != nil {
		return r, err
	}
	r.flags = append(r.flags, "-modfile="+edited, "-mod=mod")
	switch module, _, named := strings.Cut(version, "@"); {
	case filepath.IsAbs(version):
		return r, t.useCheckout(ctx, r, edited, version)
	case named:
		if _, err := t.plain(ctx, r, "get", "-modfile="+edited, "--", version); err != nil {
			return r, err
		}
		return r, t.checkUses(ctx, r, module)
	}
	return r, t.useRelease(ctx, r, edited, version)
}

// copyModule copies go.mod and go.sum, and returns the path of the former's copy.
func (t *toolchain) copyModule(ctx context.Context, r recipe, scratch string) (string, error) {
	out, err := t.plain(ctx, r, "env", "GOMOD")
	if err != nil {
		return "", err
	}
	original := strings.TrimSpace(string(out))
	if filepath.Base(original) != "go.mod" {
		return "", fmt.Errorf("%s is not in a Go module", r.folder)
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join(filepath.Dir(original), name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", err
		}
		if err := os.WriteFile(filepath.Join(scratch, name), text, 0o644); err != nil {
			return "", err
		}
	}
	return filepath.Join(scratch, "go.mod"), nil
}

// moduleFile is a go.mod, as go mod edit describes it.
type moduleFile struct {
	Module  struct{ Path string }
	Require []struct {
		Path     string
		Indirect bool
	}
	Replace []struct{ Old struct{ Path string } }
}

func (t *toolchain) readModule(ctx context.Context, r recipe, path string) (m moduleFile, err error) {
	out, err := t.plain(ctx, r, "mod", "edit", "-json", path)
	if err == nil {
		err = json.Unmarshal(out, &m)
	}
	return m, err
}

// useRelease requires a version of the server's module. The indirect requirements are chosen again, so that an old release gets the
// libraries that it was released with. Only the Antithesis SDK stays, because its early versions can't be built without cgo.
func (t *toolchain) useRelease(ctx context.Context, r recipe, edited, version string) error {
	m, err := t.readModule(ctx, r, edited)
	if err != nil {
		return err
	}
	within := func(module string) bool { return strings.HasPrefix(r.pkg+"/", module+"/") }
	if build.IsLocalImport(r.pkg) || within(m.Module.Path) {
		return fmt.Errorf("version %s can't be chosen, because the server is part of the module %s itself; "+
			"check out that version, or choose a library version with --binary MODULE@VERSION", version, m.Module.Path)
	}
	edit := []string{"mod", "edit", "-fmt"}
	for _, required := range m.Require {
		if required.Indirect && required.Path != antithesis.Module {
			edit = append(edit, "-droprequire="+required.Path)
		}
	}
	for _, replaced := range m.Replace {
		if within(replaced.Old.Path) {
			edit = append(edit, "-dropreplace="+replaced.Old.Path)
		}
	}
	if _, err := t.plain(ctx, r, append(edit, edited)...); err != nil {
		return err
	}
	if bareRelease.MatchString(version) {
		version = "v" + version
	}
	_, err = t.plain(ctx, r, "get", "-modfile="+edited, "--", r.pkg+"@"+version)
	return err
}

// useCheckout replaces a module by its source in a directory.
func (t *toolchain) useCheckout(ctx context.Context, r recipe, edited, dir string) error {
	checkout, err := t.readModule(ctx, r, filepath.Join(dir, "go.mod"))
	if err != nil {
		return err
	}
	if _, err := t.plain(ctx, r, "mod", "edit", "-replace="+checkout.Module.Path+"="+dir, edited); err != nil {
		return err
	}
	return t.checkUses(ctx, r, checkout.Module.Path)
}

// checkUses returns an error if a module isn't one of a program's dependencies. Choosing its version would then change nothing.
func (t *toolchain) checkUses(ctx context.Context, r recipe, module string) error {
	packages, err := t.list(ctx, r)
	if err == nil && !slices.ContainsFunc(packages, func(p listed) bool { return p.Module.Path == module && !p.Module.Main }) {
		err = fmt.Errorf("the module %s is not a dependency of the server", module)
	}
	return err
}
