// Package releasestest gives tests the etcdctl and the etcdutl of the built-in release. They are tools of our own go.mod, so they share
// nearly all packages with the tests. Package releases would build each with other versions of gRPC and protobuf, which takes minutes.
package releasestest

import (
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/cache"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
)

// built has the paths of the programs that a test has asked for.
var built = struct {
	sync.Mutex
	paths map[releases.Program]string
}{paths: map[releases.Program]string{}}

// Tool returns the path of a program, and puts the calling test into the slow tier. A test should call it first, so that the build
// doesn't count against a deadline.
func Tool(t *testing.T, p releases.Program) string {
	t.Helper()
	tier.Slow(t, "it builds "+string(p))
	built.Lock()
	defer built.Unlock()
	if path := built.paths[p]; path != "" {
		return path
	}
	// Each test binary has its own copy, because they run in parallel. go tool would ignore the compiler flags in GOFLAGS.
	dir, err := cache.Dir("test-tools")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, filepath.Base(os.Args[0]), string(p))
	if _, err := (gocommand.Builder{}).Run(t.Context(), "build", "-o", path, "go.etcd.io/etcd/"+string(p)+"/v3"); err != nil {
		t.Fatalf("build %s: %v", p, err)
	}
	built.paths[p] = path
	return path
}

// CacheHome returns a directory for XDG_CACHE_HOME in which the Tool has already been built as a program of a release.
func CacheHome(t *testing.T, v releases.Version, p releases.Program) string {
	t.Helper()
	tool, home := Tool(t, p), t.TempDir()
	path := releases.Cache{Dir: filepath.Join(home, "whitewater", "etcd")}.Path(v, p)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(tool, path); err != nil {
		t.Fatal(err)
	}
	return home
}
