package latency_test

import (
	"bytes"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// A histogram log that was cut or changed is refused, or read as far as it makes sense.
func FuzzLog(f *testing.F) {
	var log bytes.Buffer
	if err := latency.WriteLog(&log, latency.Measure(example.Run(example.Options{}))); err != nil {
		f.Fatal(err)
	}
	whole := log.Bytes()
	whole = whole[:min(len(whole), 4000)]
	f.Add(whole)
	f.Add(whole[:len(whole)/2])
	f.Add([]byte("#[StartTime: x]\n1,2,3\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		byTag, err := latency.ReadLog(bytes.NewReader(data))
		for tag, h := range byTag {
			if err == nil && h.Count() < 0 {
				t.Errorf("%s: %d values", tag, h.Count())
			}
		}
	})
}
