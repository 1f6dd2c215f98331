package basebuild

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/source/change"
	"github.com/whitewater-kv/whitewater/internal/source/revision"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// inputs are the files that decide what a store does, apart from downloaded modules. All paths are absolute.
type inputs struct {
	store *target.Store // nil = there is no target file
	// sources are the files of its packages, also those that only other platforms or tags use, and each go.mod and go.sum.
	sources []string
	// code has their sums, and the versions of downloaded modules, under names that are the same in every checkout.
	code      map[string]string
	named     []string // by the target file
	workspace string
}

func (in inputs) needs() revision.Needs {
	return revision.Needs{Files: slices.Concat(in.sources, in.named), Workspace: in.workspace}
}

func inputsOf(ctx context.Context, r *runner.Runner, s *scenarios.Scenario) (in inputs, err error) {
	if in.store, err = r.Store(s.Target.Name); err != nil {
		return in, err
	}
	in.code = map[string]string{}
	if built := cmp.Or(in.store, etcdCheckout(s.Target)); built != nil {
		in.addProgram(ctx, built.Folder, built.Simulate.Client, nil)
		in.addProgram(ctx, built.Folder, built.Simulate.Server, built.Simulate.Tags)
	}
	if in.store != nil && isDirectory(s.Target.Binary) {
		in.addProgram(ctx, s.Target.Binary, "./...", in.store.Simulate.Tags)
	}
	in.sources = slices.Compact(slices.Sorted(slices.Values(in.sources)))
	in.named, err = r.NamedFiles(in.store)
	return in, err
}

// listedPackage is a package as go list describes it.
type listedPackage struct {
	ImportPath, Dir                                         string
	GoFiles, CgoFiles, IgnoredGoFiles, IgnoredOtherFiles    []string
	CFiles, CXXFiles, HFiles, SFiles, SysoFiles, EmbedFiles []string
	Module                                                  *listedModule
}

type listedModule struct {
	Path, Version, GoMod string
	Replace              *listedModule
}

// addProgram adds the files of a Go program. It passes over what can't be listed, because the build reports that.
func (in *inputs) addProgram(ctx context.Context, dir, pkg string, tags []string) {
	if pkg == "" {
		return
	}
	if strings.HasPrefix(pkg, ".") && isDirectory(filepath.Join(dir, pkg)) { // it may be a module of its own
		dir, pkg = filepath.Join(dir, pkg), "."
	}
	ask := func(args ...string) []byte {
		cmd := exec.CommandContext(ctx, "go", args...)
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "CGO_ENABLED=1")
		out, _ := cmd.Output()
		return out
	}
	if workspace := strings.TrimSpace(string(ask("env", "GOWORK"))); filepath.IsAbs(workspace) {
		in.workspace = workspace
	}
	const fields = "ImportPath,Dir,Module,GoFiles,CgoFiles,IgnoredGoFiles,IgnoredOtherFiles,CFiles,CXXFiles,HFiles,SFiles,SysoFiles,EmbedFiles"
	list := ask("list", "-e", "-deps", "-buildvcs=false", "-tags="+strings.Join(tags, ","), "-json="+fields, "--", pkg)
	for packages := json.NewDecoder(bytes.NewReader(list)); ; {
		var p listedPackage
		if packages.Decode(&p) != nil {
			return
		}
		if p.Module != nil {
			in.addPackage(p)
		}
	}
}

func (in *inputs) addPackage(p listedPackage) {
	module := cmp.Or(p.Module.Replace, p.Module)
	if module.Version != "" && !strings.Contains(filepath.ToSlash(p.Dir), "/vendor/") {
		in.code[p.ImportPath] = module.Path + "@" + module.Version
		return
	}
	names := slices.Concat(p.GoFiles, p.CgoFiles, p.IgnoredGoFiles, p.IgnoredOtherFiles, p.CFiles, p.CXXFiles, p.HFiles, p.SFiles, p.SysoFiles, p.EmbedFiles)
	for _, name := range names {
		if file := filepath.Join(p.Dir, name); !strings.HasSuffix(name, "_test.go") {
			in.sources, in.code[path.Join(p.ImportPath, name)] = append(in.sources, file), runner.SumOf(file)
		}
	}
	if module.GoMod != "" {
		in.sources = append(in.sources, module.GoMod, filepath.Join(filepath.Dir(module.GoMod), "go.sum"))
	}
}

// largestRead is the size up to which the lines of a file that the server reads are compared.
const largestRead = 1 << 20

// addRead adds files that a server may read to its build.
func addRead(b *change.Build, store *target.Store, files ...string) error {
	for _, file := range files {
		info, err := os.Stat(file)
		if err != nil || !info.Mode().IsRegular() {
			continue // only the other side has it
		}
		read := change.File{Path: file}
		if info.Size() > largestRead {
			read = change.File{Text: []byte(runner.SumOf(file))}
		} else if read.Text, err = os.ReadFile(file); err != nil {
			return failure.Environment(err)
		}
		name, _ := filepath.Rel(store.Folder, file) // it was made from that folder
		b.Files["{here}/"+filepath.ToSlash(name)] = read
	}
	return nil
}

// buildOf returns all that decides how the store of a scenario behaves in a simulation.
func buildOf(ctx context.Context, r *runner.Runner, s *scenarios.Scenario) (*change.Build, error) {
	calm := *s
	calm.Faults.Random = nil
	cfg, err := r.Simulation(&calm)
	if err != nil {
		return nil, err
	}
	store := cfg.Target
	if err := simulation.Check(&calm, store); err != nil {
		return nil, runner.WithCode(ctx, err)
	}
	b, err := r.Simulator.Files(ctx, cfg)
	if err != nil || store == nil {
		return b, runner.WithCode(ctx, err)
	}
	b.Files["the target file"] = change.File{Text: store.Source, Path: filepath.Join(store.Folder, filepath.Base(s.Target.Name))}
	named, err := r.NamedFiles(store)
	return b, errors.Join(err, addRead(b, store, named...))
}

// Identify returns the sum of a scenario's build, or "" if that can't become the base of a change.
func Identify(ctx context.Context, r *runner.Runner, s *scenarios.Scenario) string {
	if !scenarios.IsTargetFile(s.Target.Name) && !isDirectory(s.Target.Binary) {
		return ""
	}
	b, err := buildOf(ctx, r, s)
	if err != nil { // a hunt does without the sum, and a comparison would report this
		return ""
	}
	return b.Sum()
}
