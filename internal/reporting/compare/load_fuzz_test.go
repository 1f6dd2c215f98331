package compare_test

import (
	"encoding/json"
	"io/fs"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Any verdict.json is refused, or can be compared with others and with itself.
func FuzzVerdict(f *testing.F) {
	others := quick(1, 2, 1)
	seed, err := json.Marshal(others[0].Document)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(seed)
	f.Add([]byte(`{"schema":"whitewater/verdict/1"}`))
	f.Add([]byte(`{"schema":"whitewater/verdict/1","latency":{"read":null},"checks":[null]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		run, err := compare.Load(func(name string) ([]byte, error) {
			if name != "verdict.json" {
				return nil, fs.ErrNotExist
			}
			return data, nil
		})
		if err != nil {
			return
		}
		if run.Document.Schema != summary.VerdictSchema {
			t.Errorf("schema %q is accepted", run.Document.Schema)
		}
		same := []compare.Run{run, run}
		for _, base := range [][]compare.Run{others, same} {
			c := compare.Compare(base, same, 0.05)
			if c.Differences(); c.Word() == "" {
				t.Error("a comparison without a result")
			}
		}
	})
}
