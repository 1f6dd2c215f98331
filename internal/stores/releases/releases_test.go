package releases

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"3.4.0": "3.4.0", "v3.5.12": "3.5.12", " 3.8.0-alpha.0 ": "3.8.0-alpha.0",
		"3.4": "not an etcd release", "3.3.27": "too old", "latest": "not an etcd release", "": "not an etcd release",
		"3.5.1/../x": "not an etcd release", "4.0.0": "not an etcd release",
	} {
		v, err := Parse(text)
		if got := string(v); err != nil && !strings.Contains(err.Error(), want) || err == nil && got != want {
			t.Errorf("%q: %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestOrder(t *testing.T) {
	want := []Version{"3.4.9", "3.4.10", "3.5.0-alpha.0", "3.5.0-rc.1", "3.5.0", "3.5.2", "3.10.0"}
	got := slices.Clone(want)
	slices.Reverse(got)
	slices.SortFunc(got, Compare)
	if !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

// The tools of a recent release can be downloaded, with all that they import. Other tests build them with our own go.mod instead.
func TestDownloadTools(t *testing.T) {
	tier.Slow(t, "it downloads modules")
	for _, p := range []Program{Etcdctl, Etcdutl} {
		dir := t.TempDir()
		pkg, err := Download(t.Context(), "3.7.3", p, dir)
		if err != nil {
			t.Fatal(err)
		}
		names, err := goCommand(t.Context(), dir, "list", "-deps", "-f", "{{.Name}}", pkg)
		if err != nil || !strings.HasSuffix(string(names), "\nmain\n") {
			t.Errorf("%s isn't a complete program: %v", pkg, err)
		}
	}
}

// writesOutput is a script for fakeGo that succeeds.
const writesOutput = `while [ "$1" != -o ]; do shift; done; echo built >"$2"`

// fakeGo puts a go command into PATH that runs the given shell script for "go build". It returns the file with its other arguments.
func fakeGo(t *testing.T, build string) (asked string) {
	dir := t.TempDir()
	script := "#!/bin/sh\necho 'go: downloading something' >&2\n[ \"$1\" = build ] || { echo \"$@\" >>\"$0.asked\"; exit 0; }\n" + build
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	return filepath.Join(dir, "go.asked")
}

func TestProvide(t *testing.T) {
	fakeGo(t, `while [ "$1" != -o ]; do shift; done; echo "$3" >"$2"`)
	cache := Cache{t.TempDir()}
	var steps []string
	for range 2 { // the second time, it is there
		path, err := cache.Provide(t.Context(), "3.5.2", Etcdutl, func(step string) { steps = append(steps, step) })
		if err != nil {
			t.Fatal(err)
		}
		if text, _ := os.ReadFile(path); string(text) != "go.etcd.io/etcd/etcdutl/v3\n" {
			t.Errorf("%s was built from %q", path, text)
		}
	}
	if len(steps) != 2 {
		t.Errorf("steps: %q", steps)
	}
	if all, err := cache.List(); !slices.Equal(all, []Version{"3.5.2"}) || err != nil {
		t.Errorf("list: %v, %v", all, err)
	}
	if err := errors.Join(cache.Remove("3.5.2")); err != nil {
		t.Error(err)
	}
	if err := cache.Remove("3.5.2"); err == nil {
		t.Error("removed twice without an error")
	}
}

// All modules of etcd are from the requested release, whatever its tags require.
func TestOneVersion(t *testing.T) {
	file := fakeGo(t, writesOutput)
	if _, err := (Cache{t.TempDir()}).Provide(t.Context(), "3.8.0-alpha.0", Etcdutl, nil); err != nil {
		t.Fatal(err)
	}
	asked, _ := os.ReadFile(file)
	for _, module := range []string{"etcdutl", "server", "api", "client/pkg", "client", "pkg"} {
		if want := " go.etcd.io/etcd/" + module + "/v3@v3.8.0-alpha.0"; !strings.Contains(string(asked), want) {
			t.Errorf("go %s: lacks%s", asked, want)
		}
	}
}

// A build that fails or is interrupted leaves nothing in the cache, and returns one line.
func TestFailedBuild(t *testing.T) {
	for name, c := range map[string]struct {
		build   string
		version Version
		cancel  bool
		want    string
	}{
		"compiler":       {`echo '# some/package' >&2; echo 'x.go:1:1: undefined: y' >&2; echo more >&2; exit 1`, "3.5.2", false, "build etcd 3.5.2: go build: x.go:1:1: undefined: y"},
		"interrupted":    {`echo begun >etcd; exec sleep 60`, "3.5.2", true, "build etcd 3.5.2: context canceled"},
		"unknown of 3.4": {`exit 0`, "3.4.2", false, "build etcd 3.4.2: the commit of etcd 3.4.2 is not known"},
	} {
		t.Run(name, func(t *testing.T) {
			fakeGo(t, c.build)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			cache := Cache{t.TempDir()}
			_, err := cache.Provide(ctx, c.version, Etcd, func(step string) {
				if c.cancel && strings.Contains(step, "compiling") {
					cancel()
				}
			})
			var environment *cluster.EnvironmentError
			if !errors.As(err, &environment) || !strings.HasPrefix(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
				t.Errorf("got %v\nwant %s", err, c.want)
			}
			if left, _ := os.ReadDir(cache.Dir); len(left) > 0 {
				t.Errorf("left: %v", left)
			}
		})
	}
}

func TestNoGo(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, err := Cache{t.TempDir()}.Provide(t.Context(), "3.5.2", Etcd, nil)
	if err == nil || !strings.Contains(err.Error(), "install it from https://go.dev/dl") {
		t.Error(err)
	}
}

func TestNearest(t *testing.T) {
	for version, want := range map[string]Version{
		"3.5.21": "3.5.21", "3.5.21-k3s1": "3.5.21", "v3.6.4+vendor": "3.6.4", "3.7.0-rc.1-vendor": "3.7.0-rc.1", "3.4.19-vendor": "3.4.18", "3.3.25": "", "nightly": "",
	} {
		if got, err := Nearest(version); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q, %v; want %q", version, got, err, want)
		}
	}
}

// A build isn't disturbed if another one of the same release is given up in the meantime.
func TestBuildBesideFailedOne(t *testing.T) {
	fakeGo(t, writesOutput)
	cache := Cache{t.TempDir()}
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := cache.Provide(t.Context(), "3.5.2", Etcdutl, func(string) {
		if _, err := cache.Provide(canceled, "3.5.2", Etcd, nil); err == nil {
			t.Error("the canceled build succeeded")
		}
	})
	if err != nil {
		t.Error(err)
	}
}
