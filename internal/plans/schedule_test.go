package plans

import (
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestAMeasuredStormHasNoCheckpoints(t *testing.T) {
	for claim, want := range map[string]bool{"checks": true, "lost_writes == 0": true, "availability > 50%": false} {
		s := scenarios.Default()
		s.Seed, s.Load.Duration, s.Claims = 1, 10*time.Minute, []scenarios.Claim{{Expr: claim}}
		s.Faults.Storm.Of = []string{"kill", "pause"}
		steps := ExactSchedule(s)
		if got := slices.ContainsFunc(steps, func(step nemesis.Step) bool { return faultnames.IsCheckpoint(step.Fault) }); got != want || len(steps) == 0 {
			t.Errorf("with the claim %s, a storm of %d steps has checkpoints: %t", claim, len(steps), got)
		}
	}
}
