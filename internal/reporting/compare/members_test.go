package compare_test

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// A release that needs twice the memory is shown as worse. It fails a comparison only with a claim, so that calls that passed still do.
func TestMembersMemory(t *testing.T) {
	runs := func(bytes float64) (all []compare.Run) {
		for i := range compare.LeastRuns {
			all = append(all, compare.Run{Document: summary.Document{Members: map[string]float64{"members.memory.max": bytes + float64(i)*1e5}}})
		}
		return all
	}
	c := compare.Compare(runs(100e6), runs(200e6), .05)
	var text strings.Builder
	if err := writeText(&text, c); err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(strings.Fields(text.String()), " "); c.Exit != summary.ExitPass || !strings.Contains(got, "members.memory.max 100 MB 200 MB +99.8 %") {
		t.Errorf("exit code %d:\n%s", c.Exit, &text)
	}
	claim, err := claims.ParseDifference("members.memory.max < +10%")
	if err != nil {
		t.Fatal(err)
	}
	if c.Judge([]claims.Claim{claim}); c.Exit != summary.ExitClaim {
		t.Errorf("with a claim: exit code %d: %s", c.Exit, c.Reason)
	}
}
