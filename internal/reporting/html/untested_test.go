package html

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// A gap in what the user didn't ask for is only in the coverage record.
func TestOnlyRequestedGapsAreBesideTheVerdict(t *testing.T) {
	const gap = "the check needs a healthy quorum for at least 20 s"
	skipped := checker.Result{Checker: "availability", Verdict: checker.Skipped, Why: gap, Incidental: true}
	check.Untested(&skipped, "records", gap)
	h := example.Run(example.Options{Seed: 1, Length: 2 * time.Second})
	for _, chosen := range [][]string{nil, {"availability"}} {
		var out strings.Builder
		if err := Write(&out, summary.Summarise(h, []checker.Result{skipped}, summary.Options{Chosen: chosen})); err != nil {
			t.Fatal(err)
		}
		top, record, _ := strings.Cut(out.String(), `<details id="coverage">`)
		record, _, _ = strings.Cut(record, "</details>")
		if shown := strings.Contains(top, "</b> availability: "); shown != (chosen != nil) {
			t.Errorf("with the checks %q, the gap is beside the verdict: %v", chosen, shown)
		}
		if !strings.Contains(record, gap) {
			t.Errorf("with the checks %q, the coverage record lacks the gap", chosen)
		}
	}
}
