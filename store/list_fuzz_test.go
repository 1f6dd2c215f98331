package store

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// A run is listed whatever its verdict.json holds, and one whose verdict is damaged is kept like one that failed.
func FuzzListedVerdict(f *testing.F) {
	for _, seed := range []string{"", "null", `{"schema":"whitewater/verdict/1","verdict":"pass","exit_code":0}`, `{"verdict":"pass","exit_code":"1"}`, `{"verdict":"pa`} {
		f.Add([]byte(seed))
	}
	root := f.TempDir()
	folder := filepath.Join(root, "calm", "20261122T061500Z-7f3a")
	if err := os.MkdirAll(folder, 0o755); err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if err := os.WriteFile(filepath.Join(folder, VerdictFile), data, 0o644); err != nil {
			t.Fatal(err)
		}
		entries, err := List(root)
		if err != nil || len(entries) != 1 {
			t.Fatalf("%d runs: %v", len(entries), err)
		}
		if !json.Valid(data) && len(Surplus(entries, Keep{Failed: true}, time.Now())) > 0 {
			t.Errorf("not kept: %+v", entries[0])
		}
	})
}
