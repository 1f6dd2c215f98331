package ci_test

import (
	"encoding/json"
	"io"
	"math"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/ci"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Perfdash needs the same labels in each run, and numbers in the given unit.
func TestPerfdash(t *testing.T) {
	s := violated(t)
	var doc struct {
		Version   string
		DataItems []struct {
			Data   map[string]float64
			Unit   string
			Labels map[string]string
		}
	}
	if err := json.Unmarshal([]byte(text(t, func(w io.Writer) error { return ci.WritePerfdash(w, s) })), &doc); err != nil {
		t.Fatal(err)
	}
	for _, item := range doc.DataItems {
		if item.Labels["Metric"] != "" { // see TestEveryMetricEverywhere
			continue
		}
		want := s.Latency.Latency(item.Labels["Operation"], item.Labels["Phase"], latency.Due).Quantile(.99)
		if got := item.Data["Perc99"]; item.Unit != "ms" || want == 0 || math.Abs(got-float64(want.Microseconds())/1000) > .002 {
			t.Errorf("%v: p99 %v %s, want %v", item.Labels, got, item.Unit, want)
		}
	}
	if doc.Version != "v1" || len(doc.DataItems) == 0 {
		t.Errorf("version %q, %d items", doc.Version, len(doc.DataItems))
	}
}
