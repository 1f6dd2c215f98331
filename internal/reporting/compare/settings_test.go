package compare_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/reports/claims"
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

// A claimed metric has one row, with both values and the claim's interval. A narrow terminal keeps it.
func TestAClaimAgreesWithItsRow(t *testing.T) {
	base, other := set(t, 0, 3, 1), set(t, 1000, 3, 1.3)
	for i := range other { // only the new runs have a fault, with slow writes
		slow := latency.NewHistogram()
		for range 100 {
			slow.Record(time.Second)
		}
		other[i].Document.Faults, other[i].Latencies["write.faulty"] = []summary.FaultLine{{}}, slow
	}
	for _, expr := range []string{"write.p50{quiet} < +10%", "write.rate{quiet} > -2%", "write.p99 < +10%", "read.max{quiet} < +10%"} {
		claim, err := claims.ParseDifference(expr)
		if err != nil {
			t.Fatal(err)
		}
		c := compare.Compare(base, other, .05)
		c.Judge([]claims.Claim{claim})
		rows := slices.DeleteFunc(slices.Clone(c.Rows), func(r compare.Row) bool { return r.Name() != claim.Name() })
		j := c.Claims[0]
		if len(rows) != 1 || rows[0].From != j.From || rows[0].To != j.To || rows[0].Lo != j.Lo || rows[0].Hi != j.Hi {
			t.Fatalf("%+v has the rows %+v", j, rows)
		}
		text := c.Text(false, 80)
		want := strings.Join([]string{claim.Name(), rows[0].Show(j.From), rows[0].Show(j.To)}, " ")
		if !strings.Contains(strings.Join(strings.Fields(text), " "), want) || layout.IsWider(text, 80) {
			t.Errorf("want %s within 80 columns:\n%s", want, text)
		}
	}
}
