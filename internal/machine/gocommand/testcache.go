package gocommand

import (
	"os"
	"path/filepath"
	"strings"
)

// packageDir is the directory in which go test has started this program. Tests may leave it later.
var packageDir, _ = os.Getwd()

// AvoidTestCache keeps go test from reusing the result of the running test. The test cache doesn't know which files a subprocess has read,
// so it would report a pass for source code that has changed since. It has no effect before TestMain calls Run, or outside of tests.
//
// go test reuses a result until a file that the test has looked at changes, but it only tracks paths that begin in the test's own module.
// So this looks at the test's binary through such a path. The binary is temporary, so it is gone the next time.
func AvoidTestCache() {
	binary, err := os.Executable()
	if err != nil {
		return
	}
	resolved, err := filepath.EvalSymlinks(packageDir)
	if err != nil {
		return
	}
	toRoot := strings.Repeat("/..", strings.Count(resolved, "/"))
	_, _ = os.Stat(packageDir + toRoot + binary) // only the call matters
}
