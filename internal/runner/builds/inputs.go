package builds

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/source/revision"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Inputs are the files that decide what a store does, apart from downloaded modules. All paths are absolute.
type Inputs struct {
	Store *target.Store // nil = there is no target file
	// Sources are the files of its packages, also those that only other platforms or tags use, and each go.mod and go.sum.
	Sources []string
	// Code has their sums, and the versions of downloaded modules, under names that are the same in every checkout.
	Code      map[string]string
	Named     []string // by the target file
	Workspace string
}

// Needs returns what a copy of the checkout may need from it.
func (in Inputs) Needs() revision.Needs {
	return revision.Needs{Files: slices.Concat(in.Sources, in.Named), Workspace: in.Workspace}
}

// InputsOf lists the files of a build.
func InputsOf(ctx context.Context, r Stores, t scenarios.Target) (in Inputs, err error) {
	if in.Store, err = r.Store(t.Name); err != nil {
		return in, err
	}
	in.Code = map[string]string{}
	if built := cmp.Or(in.Store, etcdCheckout(t)); built != nil {
		in.addProgram(ctx, built.Folder, built.Simulate.Client, nil)
		in.addProgram(ctx, built.Folder, built.Simulate.Server, built.Simulate.Tags)
	}
	if in.Store != nil && IsDirectory(t.Binary) {
		in.addProgram(ctx, t.Binary, "./...", in.Store.Simulate.Tags)
	}
	in.Sources = slices.Compact(slices.Sorted(slices.Values(in.Sources)))
	in.Named, err = r.NamedFiles(in.Store)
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
func (in *Inputs) addProgram(ctx context.Context, dir, pkg string, tags []string) {
	if pkg == "" {
		return
	}
	if strings.HasPrefix(pkg, ".") && IsDirectory(filepath.Join(dir, pkg)) { // it may be a module of its own
		dir, pkg = filepath.Join(dir, pkg), "."
	}
	ask := func(args ...string) []byte {
		cmd := gocommand.New(ctx, args...)
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "CGO_ENABLED=1")
		out, _ := cmd.Output()
		return out
	}
	if workspace := strings.TrimSpace(string(ask("env", "GOWORK"))); filepath.IsAbs(workspace) {
		in.Workspace = workspace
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

func (in *Inputs) addPackage(p listedPackage) {
	module := cmp.Or(p.Module.Replace, p.Module)
	if module.Version != "" && !strings.Contains(filepath.ToSlash(p.Dir), "/vendor/") {
		in.Code[p.ImportPath] = module.Path + "@" + module.Version
		return
	}
	names := slices.Concat(p.GoFiles, p.CgoFiles, p.IgnoredGoFiles, p.IgnoredOtherFiles, p.CFiles, p.CXXFiles, p.HFiles, p.SFiles, p.SysoFiles, p.EmbedFiles)
	for _, name := range names {
		if file := filepath.Join(p.Dir, name); !strings.HasSuffix(name, "_test.go") {
			in.Sources, in.Code[path.Join(p.ImportPath, name)] = append(in.Sources, file), SumOf(file)
		}
	}
	if module.GoMod != "" {
		in.Sources = append(in.Sources, module.GoMod, filepath.Join(filepath.Dir(module.GoMod), "go.sum"))
	}
}

// SumOf identifies the contents of a regular file; "" = it can't be read.
func SumOf(file string) string {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	f, err := os.Open(file)
	if err != nil {
		return ""
	}
	defer f.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, f); err != nil {
		return ""
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// SameSetup reports whether two builds have the same target file, and the same files that it names.
func (in Inputs) SameSetup(other Inputs) bool {
	sameText := func(a, b string) bool { return SumOf(a) == SumOf(b) }
	return in.Store == nil || bytes.Equal(in.Store.Source, other.Store.Source) && slices.EqualFunc(in.Named, other.Named, sameText)
}
