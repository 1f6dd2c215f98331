//go:build !whitewater_portable

package symbols

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

func TestVariables(t *testing.T) {
	const source = "package main\nvar limit, unset, text = 1000, 0, \"a\"\nfunc main() { print(limit, unset, text) }\n"
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "main.go"), []byte(source), 0o644); err != nil {
		t.Fatal(err)
	}
	program, build := filepath.Join(dir, "program"), gocommand.New(t.Context(), "build", "-o", "program", "main.go")
	build.Dir = dir
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	found, err := Variables(program)
	if err != nil || len(found["main.limit"]) != 1 || found["main.unset"] != nil || found["main.text"] != nil {
		t.Fatalf("got %v, %v, %v, and %v; want only the first variable", found["main.limit"], found["main.unset"], found["main.text"], err)
	}
	content, err := os.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}
	if at := found["main.limit"][0]; binary.LittleEndian.Uint32(content[at.Offset:]) != 1000 {
		t.Errorf("the file has % x at the variable's place, want 1000", content[at.Offset:][:at.Size])
	}
}
