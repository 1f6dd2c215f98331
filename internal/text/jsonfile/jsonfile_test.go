package jsonfile

import (
	"errors"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"testing"
)

func TestWriteAndRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "rates.json")
	save := func(name string, data []byte) error { return os.WriteFile(name, data, 0o644) }
	var rates map[string]float64
	if err := Write(save, path, math.NaN()); err == nil {
		t.Error("wrote a number that JSON doesn't have")
	}
	if err := Read(path, &rates); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing file has the error %v", err)
	}
	if err := Write(save, path, map[string]float64{"read": 2}); err != nil {
		t.Fatal(err)
	}
	if text, _ := os.ReadFile(path); string(text) != "{\n  \"read\": 2\n}\n" {
		t.Errorf("the file has %q", text)
	}
	if err := Read(path, &rates); err != nil || rates["read"] != 2 {
		t.Errorf("read %v, with the error %v", rates, err)
	}
	if err := Read(path, new(int)); err == nil {
		t.Error("read an object as a number")
	}
}
