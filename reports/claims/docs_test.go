package claims_test

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// withStatistics lists the times that have a maximum, a mean, and percentiles.
var withStatistics = []string{"recovery", "failover", "catchup", "watch.lag", "expiry.lag"}

// The manual has the current table of metrics, and the names of operations.
func TestMetricsAreListed(t *testing.T) {
	table := "| metric | meaning | time | in a simulation |\n|---|---|---|---|\n"
	for i, m := range claims.Metrics {
		if i > 0 && isVariant(m, claims.Metrics[i-1]) {
			continue
		}
		name, window, simulated := m.Name, "", ""
		meaning := strings.TrimSuffix(m.Doc, "; counted by bench --simulate") // the page says that once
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
		table += fmt.Sprintf("| `%s` | %s | %s | %s |\n", name, meaning, window, simulated)
	}
	table += fmt.Sprintf("\n`OP` is one of the groups `%s`, or one of `%s`.\n", strings.Join(latency.Groups, "`, `"), strings.Join(latency.OpNames(), "`, `"))
	table += fmt.Sprintf("\nThese times each have a `max`, a `mean`, and any percentile, as in `recovery.p50`: `%s`.\n", strings.Join(withStatistics, "`, `"))
	tier.UpToDate(t, "../../docs/reference/metrics.md", "metrics", table)
}

// isVariant reports whether two metrics are statistics of the same times, as recovery.p50 and recovery.max are. They share a row.
func isVariant(a, b claims.Metric) bool {
	subject := strings.TrimSuffix(a.Name, path.Ext(a.Name))
	return slices.Contains(withStatistics, subject) && strings.HasPrefix(b.Name, subject+".")
}
