package summary_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// A longer run can't decide a claim about lost writes. The next step must let the checks notice a loss before it is overwritten.
func TestNextAfterInconclusiveLostWrites(t *testing.T) {
	claim, err := claims.Parse("lost_writes == 0")
	if err != nil {
		t.Fatal(err)
	}
	opts := summary.Options{Claims: []claims.Claim{claim}}
	opts.Reproduce.Commands = summary.Commands{Replay: "replay", Longer: "run", Changed: "run", Check: []string{"check X"}}
	durable := checker.Result{Checker: "durable", Verdict: checker.Pass, Keys: 10}
	linearizable := checker.Result{Checker: "linearizable", Verdict: checker.Pass}
	for _, test := range []struct {
		lossy  bool
		checks []checker.Result
		want   string
	}{
		{true, []checker.Result{linearizable, durable}, "run --judge linearizable"},
		{false, []checker.Result{linearizable, durable}, "run --workload register"},
		{false, []checker.Result{durable}, "check X --checks linearizable,durable,revisions"},
	} {
		h := example.Run(example.Options{Seed: 1, Length: 10 * time.Second})
		h.Meta.Lossy, h.Meta.Judge = test.lossy, ""
		next := summary.Summarise(h, test.checks, opts).Next()
		if next == nil || next.Command != test.want {
			t.Fatalf("got %+v, want %q", next, test.want)
		}
	}
}

// Without a proven loss, silence about a lossy store would suggest that it lost nothing in the fault.
func TestLossesThatWereNotRuledOutAreReported(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Faults: true})
	h.Meta.Lossy = true
	for _, exact := range []bool{false, true} {
		durable := checker.Result{Checker: "durable", Verdict: checker.Skipped, Keys: 10, LostWritesExact: exact}
		observed := fmt.Sprint(summary.Summarise(h, []checker.Result{durable}, summary.Options{}).Observed())
		if strings.Contains(observed, "not ruled out") == exact {
			t.Errorf("exact count: %t: %s", exact, observed)
		}
	}
}
