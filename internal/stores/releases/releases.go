package releases

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/cache"
)

// Cache is a folder with built programs: DIR/3.4.3/etcd.
type Cache struct{ Dir string }

// User returns the cache of the current user.
func User() (Cache, error) {
	dir, err := cache.Dir("etcd")
	if err != nil {
		return Cache{}, &cluster.EnvironmentError{Doing: "find the directory for etcd releases", Err: err}
	}
	return Cache{dir}, nil
}

// Path returns the path of a program, whether it has been built or not.
func (c Cache) Path(v Version, p Program) string { return filepath.Join(c.Dir, string(v), string(p)) }

// Has reports whether the program has been built.
func (c Cache) Has(v Version, p Program) bool {
	info, err := os.Stat(c.Path(v, p))
	return err == nil && info.Mode().IsRegular()
}

// List returns the releases in the cache, oldest first.
func (c Cache) List() ([]Version, error) {
	entries, err := os.ReadDir(c.Dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	var all []Version
	for _, e := range entries {
		if v, err := Parse(e.Name()); err == nil && string(v) == e.Name() {
			all = append(all, v)
		}
	}
	slices.SortFunc(all, Compare)
	return all, nil
}

// Remove deletes a release from the cache.
func (c Cache) Remove(v Version) error {
	dir := filepath.Join(c.Dir, string(v))
	if _, err := os.Stat(dir); err != nil {
		return fmt.Errorf("etcd %s has not been built", v)
	}
	return os.RemoveAll(dir)
}

// Provide returns the path of a program and builds it first if necessary. say is called with each step of a build.
func (c Cache) Provide(ctx context.Context, v Version, p Program, say func(string)) (string, error) {
	if !c.Has(v, p) {
		if err := c.build(ctx, v, p, say); err != nil {
			return "", &cluster.EnvironmentError{Doing: fmt.Sprintf("build %s %s", p, v), Err: err}
		}
	}
	return c.Path(v, p), nil
}

// Server returns the path of a release's server in the user's cache, and builds it first if necessary.
func Server(ctx context.Context, release string, say func(string)) (string, error) {
	return Get(ctx, release, Etcd, say)
}

// Get does the same for any program of a release.
func Get(ctx context.Context, release string, p Program, say func(string)) (string, error) {
	v, err := Parse(release)
	if err != nil {
		return "", err
	}
	built, err := User()
	if err != nil {
		return "", err
	}
	return built.Provide(ctx, v, p, say)
}
