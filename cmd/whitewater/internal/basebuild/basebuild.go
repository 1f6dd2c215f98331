package basebuild

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/runner/builds"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/source/revision"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Pair is a new build with its base.
type Pair struct {
	New, Base *scenarios.Scenario // they only differ in their builds
	Title     string              // of the base: "main (3aea6092f1)"
	Warnings  []string
	// Pinned stands for the base as target.upgrade-from, whichever copy of the checkout the scenario tests.
	Pinned string
	// NoUpgrade says why etcd's own rules forbid an upgrade from the base; "" = they don't.
	NoUpgrade      string
	AllowsRollback bool // by those rules

	runner   *runner.Runner
	base     revision.Base
	checkout *revision.Checkout // nil = the new build is a release
	now, old builds.Inputs
	changed  []string // paths below the checkout's root, if the base is a revision
}

// Find returns the build of a scenario, and the one that a name stands for. It compiles nothing.
func Find(ctx context.Context, r *runner.Runner, s *scenarios.Scenario, name string) (p *Pair, err error) {
	t := s.Target
	switch {
	case filepath.Ext(name) == ".jsonl" && !builds.IsDirectory(name):
		return nil, failure.Usagef("--base %s: expected a Git revision, a release, a directory, or a target file\n"+
			"   to compare with a baseline file, measure with --repeat 6 --store new, and then run: whitewater compare %[1]s new", name)
	case !traits.Of(t.Name).Has(traits.Processes):
		return nil, failure.Usagef("--base: %s has only one build; it works with etcd and with target files", t.Name)
	}
	p = &Pair{New: s, Base: new(*s), Title: name, runner: r}
	if p.now, err = builds.InputsOf(ctx, r, t); err != nil {
		return nil, err
	}
	if err = p.resolve(ctx, name); err == nil {
		err = p.inspect(ctx)
	}
	if err != nil && isOtherStore(name, t.Name) {
		return nil, fmt.Errorf("--base %s: %w\n   to compare two stores: whitewater matrix run SCENARIO --axis %s",
			name, err, escape.Shell("target.name="+name+","+t.Name))
	}
	if err != nil {
		return nil, fmt.Errorf("--base %s: %w", name, err)
	}
	if p.base.Commit != "" && !strings.HasPrefix(p.base.Commit, name) {
		p.Title += fmt.Sprintf(" (%.10s)", p.base.Commit)
	}
	return p, nil
}

// isOtherStore reports whether one of a base and a target is the built-in etcd, and the other a target file.
func isOtherStore(base, target string) bool {
	if scenarios.IsTargetFile(target) {
		return traits.Of(base).Has(traits.EtcdServer)
	}
	return scenarios.IsTargetFile(base)
}

// resolve gives the base its build.
func (p *Pair) resolve(ctx context.Context, name string) error {
	found, err := builds.Find(ctx, p.New.Target, p.now, name)
	if err != nil {
		return err
	}
	p.Base.Target, p.Pinned, p.Warnings = found.Target, found.Pinned, found.Warnings
	p.base, p.checkout = found.Source, found.Checkout
	p.NoUpgrade, p.AllowsRollback = upgradeRules(p.Base.Target, p.New.Target) // compiling a checkout replaces it by its binary
	p.runner.ShareBuild(found)
	return nil
}

// inspect finds out what has changed. It refuses a base that would be built from the checkout.
func (p *Pair) inspect(ctx context.Context) (err error) {
	if p.old, err = builds.InputsOf(ctx, p.runner, p.Base.Target); err != nil || p.checkout == nil || p.base.Release != "" {
		return err
	}
	if workspace := os.Getenv("GOWORK"); workspace != "" && workspace == p.old.Workspace {
		return failure.Usagef("GOWORK=%s would build the base from the same directories as the change; unset it", workspace)
	}
	if p.changed, err = p.checkout.Changed(ctx); err != nil {
		return failure.Environment(err)
	}
	p.changed = slices.DeleteFunc(p.changed, func(name string) bool {
		return revision.Below(p.runner.Root, filepath.Join(p.checkout.Root, name)) != ""
	})
	for _, file := range p.old.Sources {
		name := revision.Below(p.checkout.Root, file)
		if slices.Contains(p.changed, name) && revision.Below(p.base.Root, file) == "" && p.Base.Target.Name != p.New.Target.Name {
			return failure.Usagef("it would be built from the checkout's %s; look for a symlink or a replace directive that leads there", name)
		}
	}
	if n := p.checkout.Ahead(ctx); n > 0 {
		p.warn("%s has %s that the checkout lacks, so the change undoes those, too", p.Title, verdict.Count(n, "commit"))
	}
	if len(p.base.Ignored) > 0 {
		p.warn("Git ignores %s, so both builds have the checkout's version", some(p.base.Ignored))
	}
	return nil
}

// InBase marks an error as one of the base, and says how the copy differs from a checkout. err may be nil.
func (p *Pair) InBase(err error) error {
	if err == nil {
		return nil
	}
	hints := ""
	if len(p.base.Ignored) > 0 {
		hints += fmt.Sprintf("\nGit ignores %s, so the base got the checkout's version. "+
			"If that version is incompatible, prepare the base in a directory, and pass the directory to --base", some(p.base.Ignored))
	}
	if len(p.base.Absent) > 0 {
		hints += fmt.Sprintf("\nThe base lacks the submodule %s. Check it out, and fetch its history", some(p.base.Absent))
	}
	return fmt.Errorf("--base %s: %w%s", p.Title, err, hints)
}

func (p *Pair) warn(format string, args ...any) {
	p.Warnings = append(p.Warnings, fmt.Sprintf(format, args...))
}

// some lists the first few names.
func some(names []string) string {
	const most = 3
	return strings.Join(spelling.FirstFew(names, most, "and %d more"), ", ")
}
