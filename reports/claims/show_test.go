package claims_test

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// A latency that is only known to be above zero is not shown as a number.
func TestShowQuantileOfUnanswered(t *testing.T) {
	for waited, want := range map[time.Duration]string{0: "unknown", time.Second: "≥ 1.00 s"} {
		h := latency.NewHistogram()
		h.RecordUnanswered(waited, 10)
		if got := claims.ShowQuantile(h, .5); got != want {
			t.Errorf("after %v: %s, want %s", waited, got, want)
		}
	}
}
