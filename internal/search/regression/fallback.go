package regression

import (
	"fmt"
	"strings"
)

// fallback describes a test that didn't run as it was recorded.
type fallback struct {
	Mode   string `json:"mode"`
	Reason string `json:"reason"`
	Proves string `json:"proves"`
	Remedy string `json:"remedy,omitempty"` // if the fallback has left the test undecided
}

// fallback returns nil if the test ran as it was recorded, or as its user has asked.
func (t *Test) fallback() *fallback {
	if t.FallbackMode == "" {
		return nil
	}
	f := &fallback{Mode: t.FallbackMode, Reason: t.FallbackReason}
	if t.recorded().Runs > 0 {
		f.Proves = "as much as the recorded mode, because the failure rate still applies"
		return f
	}
	f.Proves = "a violation shows that the bug is still there, but passes can't confirm a fix"
	if t.Status() == Undecided {
		f.Remedy = "use a machine that can run it as recorded; or reproduce it here on a build with the bug, " +
			"and replace the file with the one that `whitewater shrink RUN` writes"
	}
	return f
}

// rows returns the fallback's lines in a result. f may be nil.
func (f *fallback) rows() [][]string {
	if f == nil {
		return nil
	}
	rows := [][]string{{"fallback", f.Mode}, {"because", f.Reason}, {"proves", f.Proves}}
	if f.Remedy != "" {
		rows = append(rows, []string{"remedy", f.Remedy})
	}
	return rows
}

// explanation is Reason with the test's fallback, for reports that only have one line for each test.
func (t *Test) explanation() string {
	parts := []string{t.Reason()}
	for _, row := range t.fallback().rows() {
		parts = append(parts, fmt.Sprintf("%s: %s", row[0], row[1]))
	}
	return strings.Join(parts, " · ")
}
