package simulation

import (
	"archive/zip"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

// serveModules makes a module proxy in a directory, with two releases of a server and of its Raft library, and has the go command use it.
func serveModules(t *testing.T) {
	proxy := fstest.MapFS{}
	publish := func(module, version, requires, source string) {
		var packed bytes.Buffer
		archive, mod := zip.NewWriter(&packed), "module "+module+"\ngo 1.26\n"+requires
		for name, text := range map[string]string{"go.mod": mod, "x.go": source} {
			file, _ := archive.Create(module + "@" + version + "/" + name) // a buffer has no errors
			file.Write([]byte(text))
		}
		archive.Close()
		at := module + "/@v/" + version
		proxy[at+".zip"], proxy[at+".mod"] = &fstest.MapFile{Data: packed.Bytes()}, &fstest.MapFile{Data: []byte(mod)}
		proxy[at+".info"] = &fstest.MapFile{Data: fmt.Appendf(nil, `{"Version": %q}`, version)}
	}
	for _, v := range []string{"v1.0.0", "v1.1.0"} {
		publish("example.com/raft", v, "", "package raft")
		publish("example.com/kv", v, "require example.com/raft "+v, `package main; import _ "example.com/raft"; func main() {}`)
	}
	publish("example.com/other", "v1.0.0", "", "package other")
	publish("example.com/kv", "v1.2.0", "", "package main")
	proxy["example.com/kv/@v/v1.2.0.mod"].Data = []byte("module example.com/kv\ngo 1.99.0\n")
	t.Setenv("GOPROXY", "file://"+directoryWith(t, proxy))
	t.Setenv("GONOSUMDB", "example.com")
	modules := t.TempDir()
	t.Setenv("GOMODCACHE", modules)
	t.Cleanup(func() { // the go command makes them read-only
		filepath.WalkDir(modules, func(path string, _ os.DirEntry, _ error) error { return os.Chmod(path, 0o755) })
	})
}

func directoryWith(t *testing.T, files fstest.MapFS) string {
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

// A server that is a dependency can be had in any version, with the libraries of that version, and go.mod stays as it is.
func TestVersions(t *testing.T) {
	tier.Slow(t, "it calls the go command many times")
	tier.Needs(t, "simulations", checkPlatform(platform.Name, runtime.GOARCH))
	settings, err := chooseGo(t.Context(), wish{}, func(string) {})
	tier.Needs(t, "simulations", err)
	tool, err := openToolchain(settings)
	if err != nil {
		t.Fatal(err)
	}
	serveModules(t)
	folder := directoryWith(t, fstest.MapFS{"go.mod": {Data: []byte("module mine\ngo 1.26\n")}})
	if _, err := tool.plain(t.Context(), recipe{folder: folder}, "get", "-tool", "example.com/kv@v1.1.0"); err != nil {
		t.Fatal(err)
	}
	before, _ := os.ReadFile(filepath.Join(folder, "go.mod"))
	checkout := directoryWith(t, fstest.MapFS{"go.mod": {Data: []byte("module example.com/kv\n")}, "x.go": {Data: []byte("package main")}})
	const covered = "work,go.etcd.io/...,example.com/raft/...,example.com/kv/..."
	for _, c := range []struct{ server, version, binary, want string }{
		{want: `"1.1.0", raft v1.1.0, ` + covered},
		{version: "v1.0.0", want: `"1.0.0", raft v1.0.0, ` + covered},
		{version: "v1.1.0", binary: "1.0.0", want: `"1.0.0", raft v1.0.0`},
		{binary: "example.com/raft@v1.1.0", want: `"with raft 1.1.0", raft v1.1.0`},
		{binary: checkout, want: `"", raft , work,go.etcd.io/...,example.com/kv/...`},
		{binary: "v1.2.0", want: "requires go >= 1.99.0"},
		{binary: "v1.9.9", want: "example.com/kv@v1.9.9"},
		{binary: "example.com/other@v1.0.0", want: "the module example.com/other is not a dependency of the server"},
		{binary: "module.go", want: "binary module.go can't be simulated"},
		{binary: "../missing", want: "give a version such as v1.2.3"},
		{server: ".", version: "v1.0.0", want: "the server is part of the module mine itself"},
	} {
		store := &target.Store{Folder: folder, Simulate: target.Packages{Server: cmp.Or(c.server, "example.com/kv"), Version: c.version}}
		got, err := resolve(t, tool, store, c.binary)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
	if after, err := os.ReadFile(filepath.Join(folder, "go.mod")); !bytes.Equal(before, after) {
		t.Error(errors.Join(fmt.Errorf("go.mod has changed to\n%s", after), err))
	}
}

// resolve describes what would be built.
func resolve(t *testing.T, tool *toolchain, store *target.Store, binary string) (string, error) {
	from, err := serverOf(store, binary)
	r := from.recipe()
	if err == nil && from.version != "" {
		r, err = tool.withVersion(t.Context(), r, from.version, t.TempDir())
	}
	if err != nil {
		return "", err
	}
	packages, err := tool.list(t.Context(), r)
	if err != nil {
		return "", err
	}
	raft := ""
	for _, p := range packages {
		if p.ImportPath == "example.com/raft" {
			raft = p.Module.Version
		}
	}
	return fmt.Sprintf("%q, raft %s, %s", versionOf(packages, from.version), raft, strings.TrimPrefix(coverFlags(packages)[1], "-coverpkg=")), nil
}
