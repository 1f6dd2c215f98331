package judge

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/internal/powercut"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/store"
)

// Any around.json is refused by its name, or the run can be judged and shown with it.
func FuzzAround(f *testing.F) {
	fuzzStored(f, AroundFile, "null", `{"fidelity":{"Cores":-1,"Steal":1e300,"GeneratorCPU":2}}`, `{"online":{}}`,
		`{"fidelity":{"Cores":2,"FsyncP99":9},"gauges":[{"Node":"n1","Name":"memory","Unit":"B","Before":1,"After":2}],"environment":"no space"}`)
}

// The same holds for the findings of power cuts.
func FuzzPowerCutFindings(f *testing.F) {
	fuzzStored(f, powercut.PowerCutsFile, "null", `{"n1":null}`, `{"n1":{}}`, `{"n1":{"starts":[{"at":1,"op":99},{"at":-1,"op":-1}]}}`,
		`{"n1":{"moments":3,"images":1,"log":[{"at":1,"index":2,"term":2}],"databases":[{"at":2,"index":2,"rev":2}],`+
			`"damage":[{"at":2,"why":"torn"}],"starts":[{"at":3000000,"op":0,"kept":true}]}}`)
}

// fuzzStored reads and judges a small run of which one file is fuzzed.
func fuzzStored(f *testing.F, name string, seeds ...string) {
	for _, seed := range append(seeds, "", "{}") {
		f.Add([]byte(seed))
	}
	folder := filepath.Join(f.TempDir(), "calm", "20261122T061500Z-7f3a")
	if err := os.MkdirAll(folder, 0o755); err != nil {
		f.Fatal(err)
	}
	const journal = `{"type":"meta","meta":{"target":"etcd","nodes":["n1"]}}
{"index":0,"type":"ok","process":1,"f":"write","key":"x","value":"1","node":"n1","call":1000000,"time":2000000,"rev":2}
{"type":"evidence","evidence":{"node":"n1"}}
`
	for file, text := range map[string]string{store.HistoryFile: journal, AroundFile: "{}", ScheduleFile: ""} {
		if err := os.WriteFile(filepath.Join(folder, file), []byte(text), 0o644); err != nil {
			f.Fatal(err)
		}
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if err := os.WriteFile(filepath.Join(folder, name), data, 0o644); err != nil {
			t.Fatal(err)
		}
		run, err := store.Open("", folder)
		if err != nil {
			t.Fatal(err)
		}
		r, err := Stored(run)
		if err != nil {
			if !strings.Contains(err.Error(), name) {
				t.Fatalf("the error doesn't name %s: %v", name, err)
			}
			return
		}
		results := checker.Judge(t.Context(), r.History, []string{"linearizable", "power-cuts"}, checker.Limits{})
		if failure := bug(results); failure != "" {
			t.Fatal(failure)
		}
		sum := reports.Summarise(r.History, results, reports.Options{Fidelity: r.Fidelity, Gauges: r.Gauges, Environment: r.Environment})
		if err := terminal.WriteResult(io.Discard, sum, terminal.Style{}); err != nil {
			t.Fatal(err)
		}
	})
}
