// Package tier decides which tests run.
//
// "go test ./..." runs the fast tier, and "WHITEWATER_SLOW=1 go test -timeout 0 ./..." adds the slow one. This package is the only one
// that may skip a test, which the test of internal/arch checks. So every test belongs to one of the two tiers.
package tier

import (
	"os"
	"os/exec"
	"testing"
)

// Switch is the environment variable that turns on the slow tier.
const Switch = "WHITEWATER_SLOW"

// SlowRuns reports whether the slow tier is turned on.
func SlowRuns() bool { return os.Getenv(Switch) != "" }

// Slow puts the calling test into the slow tier. The reason says what takes the time, such as "it builds a simulation".
func Slow(t testing.TB, reason string) {
	t.Helper()
	if !SlowRuns() {
		t.Skipf("slow, because %s; %s=1 runs it", reason, Switch)
	}
}

// Needs skips the calling test if err isn't nil, because this machine lacks a program, a device, or a right. It is not for
// anything that can differ between two runs on one machine, such as its load.
func Needs(t testing.TB, what string, err error) {
	t.Helper()
	if err != nil {
		t.Skipf("NOT TESTED: it needs %s: %v", what, err)
	}
}

// NeedsProgram returns the path of a program, or skips the calling test if that isn't installed.
func NeedsProgram(t testing.TB, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	Needs(t, name, err)
	return path
}

// Updating reports whether tests should rewrite their golden files and the generated parts of the docs, as "make golden" asks them to.
func Updating() bool { return os.Getenv("WHITEWATER_UPDATE") != "" }
