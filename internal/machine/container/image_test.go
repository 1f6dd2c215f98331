package container

import (
	"archive/tar"
	"bytes"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// layer returns a tar file. An entry is "dir/", "file=content", "link->target", or "hardlink=>original".
func layer(t *testing.T, entries ...string) *bytes.Buffer {
	t.Helper()
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, entry := range entries {
		header, content := &tar.Header{Name: entry, Typeflag: tar.TypeDir, Mode: 0o555}, ""
		if name, target, found := strings.Cut(entry, "->"); found {
			header = &tar.Header{Name: name, Typeflag: tar.TypeSymlink, Linkname: target}
		} else if name, original, found := strings.Cut(entry, "=>"); found {
			header = &tar.Header{Name: name, Typeflag: tar.TypeLink, Linkname: original}
		} else if name, text, found := strings.Cut(entry, "="); found {
			header, content = &tar.Header{Name: name, Typeflag: tar.TypeReg, Mode: 0o4755, Size: int64(len(text))}, text
		}
		if err := w.WriteHeader(header); err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(w, content)
	}
	w.Close()
	return &archive
}

// listing describes the files and links below a directory, in the notation of layer.
func listing(t *testing.T, dir string) string {
	t.Helper()
	var entries []string
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		name, _ := filepath.Rel(dir, path)
		if target, notLink := os.Readlink(path); notLink == nil {
			entries = append(entries, name+"->"+target)
		} else if content, notFile := os.ReadFile(path); notFile == nil {
			entries = append(entries, name+"="+string(content))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(entries, " ")
}

func TestLayers(t *testing.T) {
	for _, test := range []struct{ about, lower, upper, want string }{
		{"a later file wins", "a=1 b=1", "a=2", "a=2 b=1"},
		{"a whiteout removes a directory", "d/ d/a=1 b=1", ".wh.d=", "b=1"},
		{"a whiteout keeps the files of its own layer", "a=1 d/a=1", "a=2 .wh.a= d/b=2 .wh.d=", "a=2 d/b=2"},
		{"an opaque directory keeps the files of its own layer", "d/a=1 d/e/a=1", "d/e/b=2 d/.wh..wh..opq= d/c=2", "d/c=2 d/e/b=2"},
		{"a file replaces a directory, and the other way around", "d/a=1 f=1", "d=2 f/ f/a=2", "d=2 f/a=2"},
		{"a file replaces a link, and not its target", "a=1 l->a", "l=2", "a=1 l=2"},
		{"an absolute link stays in the image", "usr/lib/ lib->/usr/lib", "lib/a=2", "lib->/usr/lib usr/lib/a=2"},
		{"a hard link has the content", "a=1", "b=>a", "a=1 b=1"},
		{"replacing a hard link leaves the other name alone", "a=1 b=>a", "b=2", "a=1 b=2"},
	} {
		dir := t.TempDir()
		for _, entries := range []string{test.lower, test.upper} {
			if err := ApplyLayer(dir, layer(t, strings.Fields(entries)...)); err != nil {
				t.Errorf("%s: %v", test.about, err)
			}
		}
		if got := listing(t, dir); got != test.want {
			t.Errorf("%s: got %s, want %s", test.about, got, test.want)
		}
	}
}

func TestALayerLosesItsSetuidBits(t *testing.T) {
	dir := t.TempDir()
	if err := ApplyLayer(dir, layer(t, "program=1")); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(filepath.Join(dir, "program")); err != nil || info.Mode() != 0o755 {
		t.Errorf("got %v, %v; want the mode 755", info, err)
	}
}

// Random layers try to write, link, and remove a file beside the image's directory.
func TestNoLayerEscapes(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		outside := t.TempDir()
		image, victim := filepath.Join(outside, "image"), filepath.Join(outside, "victim")
		if err := os.Mkdir(image, 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(victim, []byte("precious"), 0o644); err != nil {
			t.Fatal(err)
		}
		path := func() string {
			parts := []string{"a", "b", "..", "victim", outside, victim, ".wh.victim", ".wh...", ".wh..wh..opq"}
			return filepath.Join(parts[random.IntN(len(parts))], ".") + []string{"", "/" + parts[random.IntN(len(parts))]}[random.IntN(2)]
		}
		var tried []string
		for range 12 {
			entry := path() + []string{"/", "=stolen", "->" + path(), "=>" + path()}[random.IntN(4)]
			tried = append(tried, entry)
			_ = ApplyLayer(image, layer(t, entry)) // many of them are invalid
		}
		entries, _ := os.ReadDir(outside)
		content, _ := os.ReadFile(victim)
		if len(entries) != 2 || string(content) != "precious" || strings.Contains(listing(t, image), "=precious") {
			t.Fatalf("after %q, the directory has %s", tried, listing(t, outside))
		}
	}
}

func TestResolveEndsInALoop(t *testing.T) {
	dir := t.TempDir()
	if err := ApplyLayer(dir, layer(t, "a->b", "b->/a", "var/run->../run")); err != nil {
		t.Fatal(err)
	}
	if path, err := Resolve(dir, "/a/file"); err == nil {
		t.Errorf("a loop leads to %s", path)
	}
	if path, err := Resolve(dir, "/var/run/new/../secrets"); path != "/run/secrets" {
		t.Errorf("got %s, %v; want /run/secrets", path, err)
	}
}
