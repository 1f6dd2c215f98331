package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/etcd/releases"
	"github.com/whitewater-kv/whitewater/internal/bisect"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Any stored search is refused with a way out, or can be concluded.
func FuzzBisectState(f *testing.F) {
	const start = `{"schema":"whitewater/bisect/1","seed":7,"runs":`
	for _, seed := range []string{"", "null", `{"schema":"other"}`, start + `null}`,
		start + `[{"release":"3.5.2","seed":7,"outcome":"bad","seconds":3.5},{"release":"3.5.0","outcome":"good"}],"result":{"text":"x"}}`,
		start + `[{"release":"none","outcome":"perhaps","seconds":1e300}],"skipped":[{"release":"3.5.1","reason":"no build"}]}`,
	} {
		f.Add([]byte(seed))
	}
	root, s, ends := f.TempDir(), scenarios.Default(), [2]releases.Version{"3.5.0", "3.5.2"}
	fresh, err := openBisection(root, s, ends, symptom{}, true)
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if err := os.WriteFile(fresh.file, data, 0o644); err != nil {
			t.Fatal(err)
		}
		b, err := openBisection(root, s, ends, symptom{}, false)
		if err != nil {
			if !strings.Contains(err.Error(), "--fresh") {
				t.Errorf("no way out: %v", err)
			}
			return
		}
		b.search = bisect.Search{Error: 0.05, MaxRuns: 3}
		b.choose(nil)
		b.say = func(string, ...any) {}
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		if err := b.run(ended, 0); err != nil || b.Result.Text == "" {
			t.Errorf("%+v: %v", b.Result, err)
		}
	})
}

// Any file of searches for specimens is refused by its name, or gives a table.
func FuzzSearches(f *testing.F) {
	for _, seed := range []string{"", "null\n\n{}", `{"bug":14370,"seconds":-1,"fixed_found":9}`, `{"time":"soon"}`,
		`{"bug":14370,"release":"3.5.4","time":"2026-12-23T19:15:25Z","runs":1,"seconds":8.6,"finding":"a | b\nc","fixed_runs":2}`,
	} {
		f.Add([]byte(seed))
	}
	file := filepath.Join(f.TempDir(), searchesFile)
	f.Fuzz(func(t *testing.T, data []byte) {
		if err := os.WriteFile(file, data, 0o644); err != nil {
			t.Fatal(err)
		}
		all, err := readSearches(file)
		if err != nil {
			if !strings.Contains(err.Error(), searchesFile) {
				t.Errorf("the error doesn't name the file: %v", err)
			}
			return
		}
		var table strings.Builder
		if err := writeSearches(&table, all); err != nil {
			t.Fatal(err)
		}
		for row := range strings.Lines(table.String()) {
			if !strings.HasPrefix(row, "|") {
				t.Errorf("not a row: %q", row)
			}
		}
	})
}
