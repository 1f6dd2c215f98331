package builds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/source/revision"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Stores reads target files, as a runner.Runner does.
type Stores interface {
	Store(name string) (*target.Store, error)
	NamedFiles(store *target.Store, more ...string) ([]string, error)
}

// Build is another build of a scenario's store.
type Build struct {
	// Target is the scenario's, with the fields that choose this build.
	Target scenarios.Target
	// Pinned is a name that keeps standing for this build when branches move, or the working directory changes.
	Pinned   string
	Source   revision.Base
	Checkout *revision.Checkout // of the scenario's own build; nil = that is a release
	Warnings []string
}

// Title returns a short name for readers. It is the same on every machine, because simulated histories have it.
func (b *Build) Title() string {
	const hashLength, shortHash = 40, 10
	switch {
	case filepath.IsAbs(b.Pinned) && filepath.Base(b.Pinned) == target.SourceFile:
		return filepath.Base(filepath.Dir(b.Pinned))
	case filepath.IsAbs(b.Pinned):
		return filepath.Base(b.Pinned)
	case len(b.Pinned) >= hashLength && b.Source.Release == "":
		return b.Pinned[:shortHash]
	}
	return path.Base(b.Pinned)
}

// IsOwn reports whether the build is that of a target file itself: the same file, or a revision that the checkout doesn't differ from.
func (b *Build) IsOwn(ctx context.Context, own scenarios.Target) bool {
	if !scenarios.IsTargetFile(own.Name) {
		return false
	}
	if b.Checkout != nil && b.Source.Commit != "" {
		changed, err := b.Checkout.Changed(ctx)
		return err == nil && len(changed) == 0
	}
	ours, err := os.Stat(own.Name)
	theirs, otherErr := os.Stat(b.Target.Name)
	return err == nil && otherErr == nil && os.SameFile(ours, theirs) && b.Target.Binary == own.Binary
}

// Find returns the build that a name stands for. own has the scenario's own build, and in has the inputs of that. It compiles nothing.
func Find(ctx context.Context, own scenarios.Target, in Inputs, name string) (b *Build, err error) {
	b = &Build{Target: own}
	dir := DirectoryOf(own)
	if b.Source, err = revision.Resolve(ctx, name, dir, in.Needs()); err == nil && dir != "" {
		b.Checkout, err = revision.Open(ctx, dir, b.Source)
	}
	b.Pinned = cmp.Or(b.Source.Commit, b.Source.Release, b.Source.Path)
	switch {
	case errors.Is(err, revision.ErrUnknown) && dir == "":
		return nil, failure.Usagef("not a release or a directory; for a Git revision, name a checkout of etcd with --binary")
	case errors.Is(err, revision.ErrUnknown):
	case err != nil:
		return nil, failure.Environment(err)
	case traits.Of(own.Name).Has(traits.EtcdServer):
		err = chooseEtcd(&b.Target, b.Source)
	default:
		if err = chooseStore(&b.Target, b.Source); err != nil && b.Source.Root != "" {
			return b, b.findTargetFile(ctx, in, dir)
		}
	}
	return b, failure.Usage(err)
}

// DirectoryOf returns a directory in the checkout of a target's build, or "" if it has none.
func DirectoryOf(t scenarios.Target) string {
	switch {
	case IsDirectory(t.Binary):
		return t.Binary
	case scenarios.IsTargetFile(t.Name):
		return filepath.Dir(t.Name)
	case t.Binary != "":
		return filepath.Dir(t.Binary)
	}
	return ""
}

// chooseStore takes the base's own target file, because its server may have other flags. If the server is a module of its own, as with
// --binary, the target file stays the same.
func chooseStore(t *scenarios.Target, base revision.Base) error {
	t.Version = ""
	if base.Release != "" || base.Root != "" && IsDirectory(t.Binary) {
		t.Binary = cmp.Or(base.Release, base.Path)
		return nil
	}
	candidates := []string{filepath.Join(base.Path, filepath.Base(t.Name))}
	if base.Root == "" {
		candidates = append(candidates, base.Path, filepath.Join(base.Path, t.Name))
	}
	for _, file := range candidates {
		if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() && scenarios.IsTargetFile(file) {
			t.Name = file
			return nil
		}
	}
	if _, err := os.Stat(filepath.Join(base.Path, "go.mod")); err != nil || base.Root != "" {
		return fmt.Errorf("it has no %s; choose a base that has the target file", filepath.Base(t.Name))
	}
	t.Binary = base.Path
	return nil
}

// findTargetFile gives one to a revision that has none at the usual path. If the change hasn't moved it, it has added it,
// and the revision borrows it, with the files that it names and the packages that came with it, such as the client.
func (b *Build) findTargetFile(ctx context.Context, own Inputs, dir string) (err error) {
	t, root := &b.Target, b.Checkout.Root
	name := revision.Below(root, t.Name)
	if name == "" {
		return failure.Usagef("it has no %s; choose a base that has the target file", filepath.Base(t.Name))
	}
	if former := b.Checkout.FormerName(ctx, name); scenarios.IsTargetFile(former) {
		t.Name = filepath.Join(b.Source.Root, former)
		return nil
	}
	needs := own.Needs()
	needs.Lent = append(slices.Clip(own.Named), filepath.Join(root, name))
	for _, file := range own.Sources {
		if !exists(filepath.Join(b.Source.Root, filepath.Dir(revision.Below(root, file)))) {
			needs.Lent = append(needs.Lent, file)
		}
	}
	if b.Source, err = revision.Resolve(ctx, b.Source.Commit, dir, needs); err != nil {
		return failure.Environment(err)
	}
	b.Checkout.Base, t.Name = b.Source, filepath.Join(b.Source.Root, name)
	b.Warnings = append(b.Warnings, fmt.Sprintf("the base has no %s, so it uses the checkout's copy, along with any missing packages", name))
	return nil
}

// IsDirectory reports whether a path leads to a directory.
func IsDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
