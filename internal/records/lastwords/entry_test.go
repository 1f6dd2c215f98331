package lastwords

import (
	"testing"
)

func TestOnlyTrailingPairsAreFields(t *testing.T) {
	for line, want := range map[string]string{
		`[ERROR] apply failed: index=7 error="disk full"`:    "apply failed: disk full",
		`[ERROR] entry index=7 is corrupt: term=2 error=EOF`: "entry index=7 is corrupt: EOF",
		`[ERROR] entry index=7 is corrupt`:                   "entry index=7 is corrupt",
	} {
		if got := Plain(line); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}
