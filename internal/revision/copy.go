package revision

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// kept is how long a copy stays in the cache after its last use.
const kept = 7 * 24 * time.Hour

// copyOf returns the copy of a commit, which it makes if the cache lacks it.
func copyOf(ctx context.Context, dir, commit string) (b Base, err error) {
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
	user, err := os.UserCacheDir()
	if err != nil {
		return b, err
	}
	cache := filepath.Join(user, "whitewater", "revisions")
	b = Base{Root: filepath.Join(cache, commit), Path: filepath.Join(cache, commit, prefix), Commit: commit}
	if _, missing := os.Stat(b.Root); missing != nil {
		err = place(ctx, top, commit, b.Root)
	}
	_ = os.Chtimes(b.Root, time.Time{}, time.Now()) // the cache may be read-only
	sweep(cache)
	return b, err
}

// place writes the files of a commit to a directory that only appears when it is complete.
func place(ctx context.Context, top, commit, to string) error {
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	scratch, err := os.MkdirTemp(filepath.Dir(to), ".copying-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	files := filepath.Join(scratch, "files")
	if err := export(ctx, top, commit, files, filepath.Join(scratch, "index")); err != nil {
		return err
	}
	if err := os.Rename(files, to); err != nil {
		if _, missing := os.Stat(to); missing != nil { // otherwise, another process has been faster
			return err
		}
	}
	return nil
}

// export writes the files of a commit, with those of its submodules, by way of an index of its own. Unlike git archive, it leaves none out.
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
	if _, err := run("checkout-index", "--all", "--prefix="+to+string(filepath.Separator)); err != nil {
		return err
	}
	entries, err := run("ls-files", "--stage", "-z")
	if err != nil {
		return err
	}
	for entry := range strings.SplitSeq(entries, "\x00") {
		rest, isSubmodule := strings.CutPrefix(entry, "160000 ")
		about, path, _ := strings.Cut(rest, "\t")
		if _, err := os.Stat(filepath.Join(top, path, ".git")); !isSubmodule || err != nil { // the checkout is built without it, too
			continue
		}
		if err := export(ctx, filepath.Join(top, path), strings.Fields(about)[0], filepath.Join(to, path), index); err != nil {
			return fmt.Errorf("submodule %s: %w", path, err)
		}
	}
	return nil
}

// sweep removes the copies that haven't been used for long. If that fails, they only take up space.
func sweep(cache string) {
	entries, _ := os.ReadDir(cache)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > kept {
			_ = os.RemoveAll(filepath.Join(cache, entry.Name()))
		}
	}
}
