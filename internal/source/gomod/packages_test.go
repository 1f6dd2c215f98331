package gomod

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

// Each way to name a package leads to the module that owns it.
func TestPackagesAreBuiltInTheirOwnModules(t *testing.T) {
	t.Setenv("GOPROXY", "off")
	t.Setenv("GOWORK", "off")
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		"kv/go.mod":             "module example.com/kv\n",
		"kv/cmd/server/main.go": "package main\n",
		"kv/test/main.go":       "package main\n",
		"kv/test/go.mod": `module test
go 1.26
require (
	example.com/other v0.0.0
	example.com/raft v0.0.0
	example.com/user v0.0.0
	example.com/part v0.0.0
)
replace example.com/other => ../../other
replace example.com/part => ../../part
replace example.com/raft => ../../raft
replace example.com/user => ../../user
`,
		"other/go.mod":  "module example.com/other\n",
		"other/main.go": "package main\n",
		"part/go.mod":   "module example.com/part\nreplace example.com/api => ../api\n",
		"part/main.go":  "package main\n",
		"raft/go.mod":   "module example.com/raft\n",
		"raft/raft.go":  "package raft\n",
		"user/go.mod":   "module example.com/user\nrequire example.com/raft v0.0.0\n", // by itself, it would get the published library
		"user/go.sum":   "",
		"user/main.go":  "package main\nimport _ \"example.com/raft\"\n",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(root, "kv/test")
	for _, c := range []struct{ pkg, home, name string }{
		{".", "kv/test", "."},
		{"main.go", "kv/test", "./main.go"},
		{"../cmd/server", "kv/cmd/server", "."},
		{"../cmd/server/main.go", "kv/cmd/server", "./main.go"},
		{filepath.Join(root, "kv/cmd/server"), "kv/cmd/server", "."},
		{"example.com/kv/cmd/server", "kv/cmd/server", "."},
		{"example.com/other", "other", "."},
	} {
		if home, name := Home(dir, Locate(t.Context(), dir, c.pkg)); home != filepath.Join(root, c.home) || name != c.name {
			t.Errorf("%s is built as %q in %s, want %q in %s", c.pkg, name, home, c.name, c.home)
		}
	}
	for _, pkg := range []string{"example.com/part", "example.com/user", "example.com/kv/missing", "example.com/kvx"} {
		if path := Locate(t.Context(), dir, pkg); path != "" {
			t.Errorf("%s can't be built by itself, but is located at %s", pkg, path)
		}
	}
}

func TestADownloadLacksItsVendoredPackages(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{"go.mod": {Data: []byte("module kv\n")}, "vendor/modules.txt": {}}); err != nil {
		t.Fatal(err)
	}
	checkout, download := listedModule{Dir: dir}, listedModule{Dir: dir, Sum: "h1:sum"}
	if !checkout.standsAlone(nil) || download.standsAlone(nil) {
		t.Errorf("the checkout stands alone: %v; the download: %v", checkout.standsAlone(nil), download.standsAlone(nil))
	}
}
