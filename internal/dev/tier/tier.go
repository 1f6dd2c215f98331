// Package tier decides which tests run.
//
// "go test ./..." runs the fast tier, and "WHITEWATER_SLOW=1 go test -timeout 0 ./..." adds the slow one. This package is the only one
// that may skip a test, which the test of internal/dev/arch checks. So every test belongs to one of the two tiers.
package tier

import (
	"flag"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"strconv"
	"testing"
)

// slowVariable is the environment variable that turns on the slow tier.
const slowVariable = "WHITEWATER_SLOW"

// recordedVariable is set while CI reads from the output of go test -json which tests have left something to the slow tier.
const recordedVariable = "WHITEWATER_RECORDED"

// Abridged is the attribute of a test that has left all or a part of its work to the slow tier. CI repeats those tests there, and no others that
// have passed.
const Abridged = "abridged"

// SlowRuns reports whether the slow tier is turned on. If it isn't, the calling test is marked as Abridged. That fails if CI can't see the
// mark, as in a child process of another test.
func SlowRuns(t testing.TB) bool {
	t.Helper()
	if os.Getenv(slowVariable) != "" {
		return true
	}
	if os.Getenv(recordedVariable) != "" && flag.Lookup("test.v").Value.String() != "test2json" {
		t.Fatal("CI can't see what a child process leaves to the slow tier; use package tier in the parent test")
	}
	t.Attr(Abridged, "true")
	return false
}

// Slow puts the calling test into the slow tier. The reason says what takes the time, such as "it builds a simulation".
func Slow(t testing.TB, reason string) {
	t.Helper()
	if !SlowRuns(t) {
		t.Skipf("slow, because %s; %s=1 runs it", reason, slowVariable)
	}
}

// Lacks skips the calling test, because this machine lacks a program, a device, or a right. It is not for anything that can
// differ between two runs on one machine, such as its load.
func Lacks(t testing.TB, what string) {
	t.Helper()
	t.Skip("NOT TESTED: it needs " + what)
}

// Needs calls Lacks if the attempt to get something has ended with an error.
func Needs(t testing.TB, what string, err error) {
	t.Helper()
	if err != nil {
		Lacks(t, what+": "+err.Error())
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

// Soaking reports whether tests with random inputs should try many more seeds, as "make soak-tests" asks them to.
func Soaking() bool { return os.Getenv("WHITEWATER_SOAK") != "" }

// Rounds returns how many random inputs a test should try: n in the slow tier, a tenth of that in the fast one, and soak when soaking.
func Rounds(t testing.TB, n, soak int) int {
	tenth := (n + 9) / 10
	switch {
	case Soaking():
		return soak
	case tenth == n || SlowRuns(t):
		return n
	}
	return tenth
}

// MostlyWaiting lets twice as many parallel tests run at once as go test would, unless its flag -parallel is given. TestMain calls it
// in packages whose tests spend most of their time waiting for servers.
func MostlyWaiting() {
	_ = flag.Set("test.parallel", strconv.Itoa(2*runtime.GOMAXPROCS(0))) // the flag exists, and the command line is read later
}

// CollectLess lets the heap grow further between garbage collections, unless GOGC is set. TestMain calls it in packages whose tests
// allocate much and keep little, so that they would collect all the time.
func CollectLess() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
}
