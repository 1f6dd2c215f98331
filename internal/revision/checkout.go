package revision

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Checkout is the directory with a change. It is only read.
type Checkout struct {
	Root string // of its Git repository, or else of its module
	Base Base
	git  bool
}

// Open returns the checkout that a directory is in.
func Open(ctx context.Context, dir string, base Base) (*Checkout, error) {
	if top, err := git(ctx, dir, nil, "rev-parse", "--show-toplevel"); err == nil {
		if _, err := git(ctx, dir, nil, "check-ignore", "--quiet", "."); err != nil { // it isn't ignored
			return &Checkout{Root: top, Base: base, git: true}, nil
		}
	}
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	for above := dir; above != filepath.Dir(above); above = filepath.Dir(above) {
		if _, missing := os.Stat(filepath.Join(above, "go.mod")); missing == nil {
			return &Checkout{Root: above, Base: base}, err
		}
	}
	return &Checkout{Root: dir, Base: base}, err
}

// Copy copies the checkout, with its uncommitted files, to a new directory. It leaves out what Git ignores, and the directory except.
func (c *Checkout) Copy(ctx context.Context, to, except string) error {
	roots := []string{"."}
	if c.git {
		list, err := git(ctx, c.Root, nil, "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--deduplicate")
		if err != nil {
			return err
		}
		roots = strings.FieldsFunc(list, func(r rune) bool { return r == 0 }) // a submodule is listed as a directory
	}
	for _, root := range roots {
		err := filepath.WalkDir(filepath.Join(c.Root, root), func(path string, entry fs.DirEntry, err error) error {
			switch {
			case errors.Is(err, fs.ErrNotExist): // it was removed, but that isn't committed
			case err != nil:
				return err
			case entry.IsDir() && (entry.Name() == ".git" || path == except):
				return filepath.SkipDir
			case !entry.IsDir() && !strings.HasPrefix(path, except+string(filepath.Separator)):
				return copyFile(path, filepath.Join(to, path[len(c.Root):]), entry)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func copyFile(from, to string, entry fs.DirEntry) error {
	info, err := entry.Info()
	if err == nil {
		err = os.MkdirAll(filepath.Dir(to), 0o755)
	}
	switch {
	case err != nil:
		return err
	case info.Mode()&fs.ModeSymlink != 0:
		target, err := os.Readlink(from)
		return errors.Join(err, os.Symlink(target, to))
	case !info.Mode().IsRegular():
		return nil
	}
	text, err := os.ReadFile(from)
	return errors.Join(err, os.WriteFile(to, text, info.Mode().Perm()|0o200))
}

// Commit describes the first commit since the base in which a file, given by its path below the root, is as a function wants it. It returns ""
// if that isn't known.
func (c *Checkout) Commit(ctx context.Context, name string, wanted func(text []byte) bool) string {
	if !c.git || c.Base.Commit == "" {
		return ""
	}
	log, err := git(ctx, c.Root, nil, "--literal-pathspecs", "log", "--reverse", "--format=%H %s", c.Base.Commit+"..HEAD", "--", name)
	if err != nil {
		return ""
	}
	for line := range strings.Lines(log) {
		hash, subject, _ := strings.Cut(strings.TrimSpace(line), " ")
		text, err := git(ctx, c.Root, nil, "cat-file", "blob", hash+":"+name)
		if err == nil { // otherwise, the commit has removed the file
			text += "\n"
		}
		if wanted([]byte(text)) {
			return "in commit " + hash[:10] + " (" + subject + ")"
		}
	}
	if edits, err := git(ctx, c.Root, nil, "--literal-pathspecs", "--no-optional-locks", "status", "--porcelain", "--", name); err != nil || edits == "" {
		return "" // the base has gone on since the change began
	}
	return "not committed"
}

// Ahead returns how many commits the base has that the checkout lacks. The change then seems to undo those.
func (c *Checkout) Ahead(ctx context.Context) (commits int) {
	if c.git && c.Base.Commit != "" {
		list, _ := git(ctx, c.Root, nil, "rev-list", "HEAD.."+c.Base.Commit) // a repository without commits has none to compare
		commits = len(strings.Fields(list))
	}
	return commits
}
