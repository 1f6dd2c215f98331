package compare_test

import (
	"bytes"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
)

// A baseline that is accepted can be written again, with as many runs.
func FuzzBaseline(f *testing.F) {
	var seed bytes.Buffer
	if err := compare.WriteBaseline(&seed, quick(1, 2, 1)); err != nil {
		f.Fatal(err)
	}
	f.Add(seed.Bytes())
	f.Add([]byte(`{"schema":"whitewater/verdict/1"}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		runs, err := compare.ReadBaseline(bytes.NewReader(data))
		if err != nil {
			return
		}
		var again bytes.Buffer
		if err := compare.WriteBaseline(&again, runs); err != nil {
			t.Fatal(err)
		}
		if back, err := compare.ReadBaseline(&again); err != nil || len(back) != len(runs) {
			t.Errorf("%d runs, of %d: %v", len(back), len(runs), err)
		}
	})
}
