package compare_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/compare"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

func TestTheSettingsOfTheSidesAreNamed(t *testing.T) {
	base, other := quick(0, 6, 1), quick(1000, 6, 1)
	for i := range base {
		base[i].Settings = map[string]string{"target.tls": "false", "load.rate": "200/s"}
		other[i].Settings = map[string]string{"target.tls": "true", "load.rate": "200/s", "target.auth-token": "simple"}
	}
	base[0].Settings = nil // of an older baseline
	want := []string{"the sides differ in target.auth-token (not set against simple), target.tls (false against true)"}
	if got := compare.Compare(base, other, .05).Warnings; !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

// A claim has the interval of its row, or the result says why it doesn't.
func TestAClaimAgreesWithItsRow(t *testing.T) {
	base, other := set(t, 0, 3, 1), set(t, 1000, 3, 1.3)
	for i := range other { // only the new runs have a fault, with slow writes
		slow := latency.NewHistogram()
		for range 100 {
			slow.Record(time.Second)
		}
		other[i].Document.Faults, other[i].Latencies["write.faulty"] = []summary.FaultLine{{}}, slow
	}
	for expr, why := range map[string]string{
		"write.p50{quiet} < +10%": "", "write.rate{quiet} > -2%": "", "write.p99 < +10%": "the claim is about the phase {all}, and the table about {quiet}",
	} {
		claim, err := claims.ParseDifference(expr)
		if err != nil {
			t.Fatal(err)
		}
		c := compare.Compare(base, other, .05)
		c.Judge([]claims.Claim{claim})
		row := c.Rows[slices.IndexFunc(c.Rows, func(r compare.Row) bool { return r.Metric == "write "+claim.Metric.Name })]
		same, said := row.Lo == c.Claims[0].Lo && row.Hi == c.Claims[0].Hi, strings.Join(c.Warnings, "\n")
		if same != (why == "") || same == strings.Contains(said, "other figures") || !strings.Contains(said, why) {
			t.Errorf("%s: %s against %s in the table; warnings: %s", expr, c.Claims[0].ShowInterval(), row.ShowInterval(), said)
		}
	}
}
