package compare

import (
	"fmt"
	"slices"
	"testing"
)

func TestRunsWithTheSameProblemShareAWarning(t *testing.T) {
	runs := make([]Run, 12)
	for i := range runs {
		runs[i].Document.Run, runs[i].Document.Fidelity.Busy = fmt.Sprint("r", i), "other virtual machines took 9% of its CPU time"
	}
	runs[3].Document.Fidelity.Untrusted = "late"
	got, want := RunWarnings(runs), []string{
		"the latencies of r3 cannot be trusted: late",
		"11 of 12 runs were measured on a busy machine, such as r0: other virtual machines took 9% of its CPU time",
	}
	if !slices.Equal(got, want) {
		t.Fatalf("got %q", got)
	}
}
