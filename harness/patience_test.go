package harness

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

func TestOnlyASimulatedSetupOutlastsTheTimeout(t *testing.T) {
	for _, simulated := range []bool{false, true} {
		p := Plan{Timeout: 100 * time.Millisecond, simulated: simulated}
		if setup, load := p.patience(history.Warmup), p.patience(history.Load); (setup > p.Timeout) != simulated || load != p.Timeout {
			t.Errorf("simulated: %t; the setup waits for %v, and the load for %v", simulated, setup, load)
		}
	}
}
