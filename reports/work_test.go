package reports_test

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// Each format has the work that a simulation has counted, and none of its rates or latencies.
func TestCountedWorkInEachFormat(t *testing.T) {
	h, profile := example.Run(example.Options{Seed: 1, Length: 10 * time.Second}), &work.Profile{}
	profile.At([]int32{profile.Frame(work.Frame{Function: "main.<put>"})}, work.Leader)[work.Instructions] = 612_345
	opts := reports.Options{Profile: profile, Work: &work.Counts{Go: "go1.26.8", Operations: 3000, Values: map[string]float64{
		"work.instructions": 612_345, "work.leader.instructions": 240_000, "work.allocated": 34_700,
	}}}
	for _, expr := range []string{"work.allocated < 40kB", "work.leader.instructions < 200000"} {
		c, err := claims.Parse(expr)
		if err != nil {
			t.Fatal(err)
		}
		opts.Claims = append(opts.Claims, c)
	}
	s := reports.Summarise(h, example.Passed(h), opts)
	if s.Exit != reports.ExitClaim || s.Claims[0].Verdict != claims.Met {
		t.Errorf("exit %d: %s", s.Exit, s.Reason)
	}
	for name, c := range map[string]struct{ has, lacks string }{
		"text":     {"instructions            612,345  240,000", "p50"},
		"markdown": {"| bytes allocated | 34.7 kB | – | – |", "p50"},
		"json":     {`"work.instructions": 612345`, "p50"},
		"junit":    {"240,000", "p50"},
		"bench":    {"members=all 3000 612345.0000 instructions/op 34700.0000 B/op\n", "p50"},
		"metrics":  {`whitewater_work{kind="instructions",members="leader"} 240000`, "latency"},
		"perfdash": {"dataItems", "Perc50"},
		"html":     {">main.&lt;put&gt;</text>", `<section id="percentiles">`},
	} {
		f, _ := reports.Find(name)
		var b strings.Builder
		if err := f.Write(&b, s); err != nil || !strings.Contains(b.String(), c.has) || strings.Contains(b.String(), c.lacks) {
			t.Errorf("%s: %v; want %q and no %q in\n%.3000s", name, err, c.has, c.lacks, b.String())
		}
	}
}

func TestWrongClaimsAboutWork(t *testing.T) {
	for expr, want := range map[string]string{
		"work.instrucions < 5": `did you mean "work.instructions"`, "work.syncs{quiet} < 5": "remove the phase", "work.sent < 5ms": "not a size",
		"work.syncs < 2x quiet": "can't be compared with another phase",
	} {
		if _, err := claims.Parse(expr); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v", expr, err)
		}
	}
}
