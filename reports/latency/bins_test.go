package latency_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/reports/latency"
)

// One slow request doesn't make the scale coarse, and no request is lost.
func TestBins(t *testing.T) {
	h := latency.NewHistogram()
	for n := range 100 {
		h.Record(time.Duration(n+1) * 90 * time.Microsecond)
	}
	h.Record(time.Minute)
	if got, want := fmt.Sprint(h.Bins(5)), "[{1ms 11} {2ms 11} {5ms 33} {10ms 45} {0s 1}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if !h.Supports(.9) || h.Supports(.99) || !h.Supports(1) {
		t.Error("101 samples have a p90 and a maximum, but no p99")
	}
}
