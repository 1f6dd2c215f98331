package arch

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

var exampleFile = regexp.MustCompile("`([a-z/_]+_test\\.go)`")

// Users can copy the tests that the manual offers as examples into their own modules, which can't import internal packages.
func TestExamplesImportNothingInternal(t *testing.T) {
	tree := os.DirFS("../../..")
	named := exampleFile.FindAllStringSubmatch(contents(t, tree, "docs/EXTENDING.md"), -1)
	if len(named) == 0 {
		t.Error("docs/EXTENDING.md names no example")
	}
	for _, m := range named {
		if strings.Contains(contents(t, tree, m[1]), "/internal/") {
			t.Errorf("%s imports an internal package", m[1])
		}
	}
}
