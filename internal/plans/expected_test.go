package plans

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestExpectedCountsOnlyWhatTheMixDetermines(t *testing.T) {
	unknown := math.NaN()
	for _, test := range []struct {
		workload, op string
		want         float64
	}{
		{"register", "", 100},
		{"register", "read", 50},
		{"register", "write", 30},
		{"register", "cas", unknown},
		{"records", "read", 95},
		{"stm", "txn", 100},
		{"kubernetes", "read", unknown},
		{"lease-keepalive", "keepalive", unknown},
		{"puts,watch-get", "", unknown},
	} {
		expected := Expected(scenarios.Load{Workloads: strings.Split(test.workload, ","), Rate: 100})
		if got := expected(test.op, 0, time.Second); math.IsNaN(got) != math.IsNaN(test.want) || math.Abs(got-test.want) > 1e-9 {
			t.Errorf("%s, %q: %v operations are planned, want %v", test.workload, test.op, got, test.want)
		}
	}
}
