package claims_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// The manual has the current table of metrics, and the names of operations.
func TestMetricsAreListed(t *testing.T) {
	table := "| metric | meaning | time | in a simulation |\n|---|---|---|---|\n"
	for _, m := range claims.Metrics {
		name, window, simulated := m.Name, "", ""
		if m.PerOp {
			name = "OP." + name
		}
		if m.PerOp || m.OfMembers {
			window = "yes"
		}
		switch {
		case m.Counted:
			simulated = "only there"
		case m.Timeless:
			simulated = "yes"
		}
		table += fmt.Sprintf("| `%s` | %s | %s | %s |\n", name, m.Doc, window, simulated)
	}
	table += fmt.Sprintf("\n`OP` is one of the groups `%s`, or one of `%s`.\n", strings.Join(latency.Groups, "`, `"), strings.Join(latency.OpNames(), "`, `"))
	tier.UpToDate(t, "../../docs/reference/metrics.md", "metrics", table)
}
