package basebuild

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/source/change"
	"github.com/whitewater-kv/whitewater/internal/source/revision"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// checkoutCopies implements gate.Checkout.
type checkoutCopies struct {
	*revision.Checkout
	ctx     context.Context
	change  *change.Change
	target  scenarios.Target // of the new build
	runs    string           // the directory of all runs, which isn't copied
	scratch string           // has the copies; "" = there is none yet
	needs   revision.Needs
	count   int
}

// Name implements gate.Checkout.
func (c *checkoutCopies) Name(file string) string {
	if f, has := c.change.New.Files[file]; has {
		return revision.Below(c.Root, f.Path)
	}
	for other, f := range c.change.New.Files { // it was removed from its package
		if path.Dir(other) == path.Dir(file) && revision.Below(c.Root, f.Path) != "" {
			return path.Join(path.Dir(revision.Below(c.Root, f.Path)), path.Base(file))
		}
	}
	return revision.Below(cmp.Or(c.Base.Root, c.Base.Path), c.change.Base.Files[file].Path)
}

// With implements gate.Checkout.
func (c *checkoutCopies) With(texts map[string][]byte, baseDependencies bool) (_ func(*scenarios.Target), err error) {
	if c.scratch == "" {
		if c.scratch, err = os.MkdirTemp("", "whitewater-undone-"); err != nil {
			return nil, err
		}
	}
	c.count++
	root := filepath.Join(c.scratch, fmt.Sprint(c.count))
	if err = c.Copy(c.ctx, root, c.runs, c.needs); err == nil && baseDependencies {
		err = c.copyDependencies(root)
	}
	for file, text := range texts {
		to := filepath.Join(root, c.Name(file))
		if err = errors.Join(err, os.RemoveAll(to), os.MkdirAll(filepath.Dir(to), 0o755)); err == nil && text != nil {
			err = os.WriteFile(to, text, 0o644)
		}
	}
	copied := c.target
	for _, name := range []*string{&copied.Name, &copied.Binary} {
		if inside := revision.Below(c.Root, *name); inside != "" && (name == &copied.Binary || scenarios.IsTargetFile(*name)) {
			*name = filepath.Join(root, inside)
		}
	}
	return gate.BuildOf(copied), err
}

// copyDependencies gives a copy the base's files that choose the versions of modules.
func (c *checkoutCopies) copyDependencies(root string) error {
	from := cmp.Or(c.Base.Root, c.Base.Path)
	if from == "" {
		return errors.New("the base has no go.mod of its own")
	}
	return fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !slices.Contains(strings.Fields("go.mod go.sum go.work go.work.sum"), entry.Name()) {
			return err
		}
		text, err := os.ReadFile(filepath.Join(from, name))
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return cmp.Or(err, os.Remove(filepath.Join(root, name)), os.WriteFile(filepath.Join(root, name), text, 0o644))
	})
}

// Commit implements gate.Checkout.
func (c *checkoutCopies) Commit(file string, wanted func([]byte) bool) string {
	return c.Checkout.Commit(c.ctx, c.Name(file), wanted)
}
