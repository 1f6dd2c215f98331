//go:build unix

package compose

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// fakeDocker makes a shell script the docker command, and returns its directory, which the script has as $here.
func fakeDocker(t *testing.T, script string) string {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "docker"), []byte("#!/bin/sh\nhere=$(dirname \"$0\")\n"+script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	return dir
}

// Compose builds a service that another one uses as a context, through any number of steps.
func TestABuildRenamesEveryImage(t *testing.T) {
	dir := fakeDocker(t, `cp "$5" "$here/override"`)
	p, err := planned(t, Request{Members: []string{"kv"}}, nil,
		`kv: "build": {"additional_contexts": {"tools": "service:tools"}},`+publishes,
		`tools: "image": "tools", "build": {"additional_contexts": {"base": "service:base"}}`,
		`base: "image": "base", "build": {"tags": ["base:1"]}`)
	err = errors.Join(err, p.build(t.Context(), t.TempDir(), func(string) {}))
	override, _ := os.ReadFile(filepath.Join(dir, "override"))
	for _, service := range []string{"kv", "tools", "base"} {
		if !strings.Contains(string(override), `"`+service+`": {image: "whitewater-build:`) {
			t.Errorf("%s keeps its image: %v\n%s", service, err, override)
		}
	}
}

func TestOnlyAnImageOfARegistryIsPulled(t *testing.T) {
	for settings, wantsPull := range map[string]bool{`"tty": false`: true, `"pull_policy": "never"`: false, `"build": {"context": "."}`: false} {
		dir := fakeDocker(t, `[ "$1" != pull ] || touch "$here/pulled"; echo "kein solches Image" >&2; exit 1`)
		p, _ := planned(t, Request{}, nil, "kv:"+settings+","+publishes)
		_, err := p.inspect(t.Context(), "kv", func(string) {})
		if _, missing := os.Stat(filepath.Join(dir, "pulled")); err == nil || (missing == nil) != wantsPull {
			t.Errorf("with %s: got %v, and %v; want an error, and a pull: %t", settings, err, missing, wantsPull)
		}
	}
}

// A compression packs a layer.
type compression func(layer []byte) []byte

func uncompressed(layer []byte) []byte { return layer }

func inGzip(layer []byte) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	w.Write(layer) // to memory
	w.Close()
	return packed.Bytes()
}

func inZstd(layer []byte) []byte {
	encoder, _ := zstd.NewWriter(nil) // it has no options that could be wrong
	return encoder.EncodeAll(layer, nil)
}

// archiveOf returns a tar file. A content of "->target" stands for a symbolic link.
func archiveOf(files map[string]string) []byte {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for name, content := range files {
		if target, isLink := strings.CutPrefix(content, "->"); isLink {
			w.WriteHeader(&tar.Header{Name: name, Typeflag: tar.TypeSymlink, Linkname: target})
			continue
		}
		w.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: int64(len(content))})
		io.WriteString(w, content)
	}
	w.Close()
	return archive.Bytes()
}

// savedImage returns an image whose third layer repeats the first, which Docker stores as a link.
func savedImage(packFirst, packSecond compression) io.ReadSeeker {
	first := archiveOf(map[string]string{"server": "first"})
	second := archiveOf(map[string]string{"server": "second", "config": "second"})
	image := archiveOf(map[string]string{
		"manifest.json": `[{"Config": "config.json", "Layers": ["1/layer.tar", "2/layer.tar", "3/layer.tar"]}]`,
		"config.json": fmt.Sprintf(`{"rootfs": {"type": "layers", "diff_ids": ["sha256:%x", "sha256:%x", "sha256:%[1]x"]}}`,
			sha256.Sum256(first), sha256.Sum256(second)),
		"1/layer.tar": string(packFirst(first)),
		"2/layer.tar": string(packSecond(second)),
		"3/layer.tar": "->../1/layer.tar",
	})
	return bytes.NewReader(image)
}

// The containerd image store saves each layer as it was pulled or built, so one image can have several compressions.
func TestCompressedAndRepeatedLayers(t *testing.T) {
	compressions := map[string]compression{"tar": uncompressed, "gzip": inGzip, "zstd": inZstd}
	for firstName, first := range compressions {
		for secondName, second := range compressions {
			dir := t.TempDir()
			err := unpack(t.Context(), savedImage(first, second), dir)
			server, _ := os.ReadFile(filepath.Join(dir, "server"))
			config, _ := os.ReadFile(filepath.Join(dir, "config"))
			if err != nil || string(server) != "first" || string(config) != "second" {
				t.Errorf("%s and %s: got %q and %q, %v", firstName, secondName, server, config, err)
			}
		}
	}
}

func TestHalfOfALayerIsRejected(t *testing.T) {
	for name, pack := range map[string]compression{"gzip": inGzip, "zstd": inZstd} {
		half := func(layer []byte) []byte {
			packed := pack(layer)
			return packed[:len(packed)/2]
		}
		if err := unpack(t.Context(), savedImage(pack, half), t.TempDir()); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}
