package revision

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/machine/cache"
)

// copyOf returns the copy of a commit, which it makes if the cache lacks it.
func copyOf(ctx context.Context, dir, commit string, needs Needs) (b Base, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("copy the files of commit %.12s: %w", commit, err)
		}
	}()
	top, err := git(ctx, dir, nil, "rev-parse", "--show-toplevel")
	if err != nil {
		return b, err
	}
	prefix, err := git(ctx, dir, nil, "rev-parse", "--show-prefix")
	if err != nil {
		return b, err
	}
	copies, err := cache.Dir("revisions")
	if err != nil {
		return b, err
	}
	extra, err := additionsFor(ctx, top, needs)
	if err != nil {
		return b, err
	}
	trees, absent, err := treesOf(ctx, top, tree{".", commit}, needs)
	if err != nil {
		return b, err
	}
	// The name stands for all that goes into the copy, so one that lacks something is never taken for a complete one.
	root := filepath.Join(copies, fmt.Sprintf("%.12s-%.8x", commit, sha256.Sum256(fmt.Appendf(nil, "%q %q %s", top, trees, extra.sum()))))
	b = Base{Root: root, Path: filepath.Join(root, prefix), Commit: commit, Ignored: extra.ignored, Absent: absent}
	if !cache.Use(root) {
		err = cache.Add(copies, root, func(scratch, to string) error {
			index := filepath.Join(scratch, "index")
			for _, t := range trees {
				if err := export(ctx, filepath.Join(top, t.path), t.commit, filepath.Join(to, t.path), index); err != nil {
					return err
				}
			}
			return extra.addTo(to)
		})
	}
	cache.DropUnused(copies)
	return b, err
}

// IsCopyOf reports whether a directory is in a copy of the commit with a full hash.
func IsCopyOf(dir, commit string) bool {
	copies, err := cache.Dir("revisions")
	return err == nil && dir != "" && strings.HasPrefix(Below(copies, dir), fmt.Sprintf("%.12s-", commit))
}

// export writes the files of a commit by way of an index of its own. Unlike git archive, it leaves none out.
func export(ctx context.Context, top, commit, to, index string) error {
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	run := func(args ...string) (string, error) {
		settings := []string{"-c", "core.sparseCheckout=false", "-c", "core.splitIndex=false", "-c", "core.fsmonitor=false", "-c", "core.hooksPath=" + os.DevNull}
		return git(ctx, top, []string{"GIT_INDEX_FILE=" + index}, append(settings, args...)...)
	}
	if _, err := run("read-tree", "--no-recurse-submodules", commit); err != nil {
		return err
	}
	_, err := run("checkout-index", "--all", "--prefix="+to+string(filepath.Separator))
	return err
}

// tree is a commit of the repository, or of the submodule at a path.
type tree struct{ path, commit string }

// treesOf returns a tree with those of its submodules, and the paths of the submodules that the checkout can't provide.
// It is an error if the build needs one of those.
func treesOf(ctx context.Context, top string, t tree, needs Needs) (trees []tree, absent []string, err error) {
	dir := filepath.Join(top, t.path)
	if _, err := os.Stat(filepath.Join(dir, ".git")); err != nil && t.path != "." { // the checkout is built without it, too
		return nil, []string{t.path}, nil
	}
	entries, err := listed(ctx, dir, "ls-tree", "-r", "-z", t.commit)
	switch {
	case err == nil:
	case t.path == "." || ctx.Err() != nil:
		return nil, nil, err
	case slices.ContainsFunc(needs.Files, func(file string) bool { return Below(dir, file) != "" }):
		return nil, nil, fmt.Errorf("the submodule %s lacks the base's commit; run git fetch origin %s in it", t.path, t.commit)
	default:
		return nil, []string{t.path}, nil
	}
	trees = []tree{t}
	for _, entry := range entries {
		if rest, isSubmodule := strings.CutPrefix(entry, "160000 commit "); isSubmodule {
			commit, name, _ := strings.Cut(rest, "\t")
			more, missing, err := treesOf(ctx, top, tree{filepath.Join(t.path, name), commit}, needs)
			if err != nil {
				return nil, nil, err
			}
			trees, absent = append(trees, more...), append(absent, missing...)
		}
	}
	return trees, absent, nil
}
