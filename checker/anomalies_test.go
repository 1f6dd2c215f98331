package checker

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/reporting/html/chinese"
)

// hasTitle reports whether a check's kind of finding is in the list of anomalies. If the name is not that of a check, any check will do.
func hasTitle(name, kind string) bool {
	_, exact := find(name)
	return slices.ContainsFunc(All, func(c Checker) bool {
		_, ok := AnomalyOf(c.Name, kind)
		return ok && (c.Name == name || !exact)
	})
}

// declaredKinds returns the constants of package broken, and the classes of crashes. The test of internal/dev/arch keeps checks to these.
func declaredKinds(t *testing.T) []string {
	file, err := parser.ParseFile(token.NewFileSet(), "../internal/findings/broken/broken.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	kinds := []string{
		lastwords.Panic, lastwords.Fatal, lastwords.Runtime, lastwords.Race, lastwords.BusyLoop, lastwords.Exception, lastwords.Sanitizer,
	}
	for node := range ast.Preorder(file) {
		if value, is := node.(*ast.BasicLit); is {
			kinds = append(kinds, strings.Trim(value.Value, `"`))
		}
	}
	return kinds
}

// Every kind of finding has a title, also one that no test produces. The tests with histories check that it is listed for the right check.
func TestEveryKindHasATitle(t *testing.T) {
	for _, kind := range declaredKinds(t) {
		if !hasTitle("", kind) {
			t.Errorf("kind %q has no title in anomalies_list.go", kind)
		}
	}
	if hasTitle("", "went") || hasTitle("lock", "stale") {
		t.Error("a part of a kind, or a kind of another check, has a title")
	}
}

func TestEveryTitleIsTranslated(t *testing.T) {
	for _, a := range anomalies {
		if _, ok := chinese.Translate(a.Title); !ok {
			t.Errorf("no translation in internal/reporting/html/chinese/anomalies.txt: %q", a.Title)
		}
	}
}

func TestEveryTitledKindIsDeclared(t *testing.T) {
	declared := declaredKinds(t)
	for _, a := range anomalies {
		for group := range strings.SplitSeq(a.kinds, "; ") {
			_, kinds, _ := strings.Cut(group, ": ")
			for kind := range strings.SplitSeq(kinds, ", ") {
				if !slices.Contains(declared, kind) {
					t.Errorf("%s has the kind %q, which package broken doesn't declare", a.Title, kind)
				}
			}
		}
	}
}
