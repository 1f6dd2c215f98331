package checker

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// hasTitle reports whether a check's kind of finding is in the list of anomalies. If the name is not that of a check, any check will do.
func hasTitle(name, kind string) bool {
	_, exact := Find(name)
	return slices.ContainsFunc(All, func(c Checker) bool {
		_, ok := AnomalyOf(c.Name, kind)
		return ok && (c.Name == name || !exact)
	})
}

// kindInSource matches the places where sources name a kind of finding.
var kindInSource = regexp.MustCompile(`(?:verdict\.Of\w*\(|\.finding\(|FindingOf\(|\.bad\(|oneLeaderPerTerm\(|\b[kK]ind(?:, \w+)* :?= |\b[kK]ind: |Anomaly\{Name: |a\.Name, a\.Why = |\tname :?= )"([^"]+)"`)

// Every kind of finding has a title, also one that no test produces. The tests with histories check that it is listed for the right check.
func TestEveryKindHasATitle(t *testing.T) {
	found := 0
	for _, pattern := range []string{"*.go", "*/*.go"} {
		files, _ := filepath.Glob(pattern)
		for _, file := range files {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range kindInSource.FindAllStringSubmatch(string(data), -1) {
				if found++; !strings.HasSuffix(file, "_test.go") && !hasTitle("", m[1]) {
					t.Errorf("%s: kind %q has no title in anomalies_list.go", file, m[1])
				}
			}
		}
	}
	if found < 90 {
		t.Errorf("only %d kinds were found in the sources: kindInSource is out of date", found)
	}
	if hasTitle("", "went") || hasTitle("lock", "stale") {
		t.Error("a part of a kind, or a kind of another check, has a title")
	}
}
