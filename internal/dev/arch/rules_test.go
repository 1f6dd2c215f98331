package arch

import (
	"go/ast"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	ruleNumber = regexp.MustCompile(`(?m)^\d+\. `)
	testName   = regexp.MustCompile("`(Test\\w+)`")
)

// Each design rule names tests, and they exist.
func TestDesignRulesNameTheirTests(t *testing.T) {
	sources := ownSources(t)
	declared := map[string]bool{}
	for _, s := range sources {
		for _, d := range s.file.Decls {
			if f, isFunction := d.(*ast.FuncDecl); isFunction && s.test {
				declared[f.Name.Name] = true
			}
		}
	}
	page, err := os.ReadFile("../../../docs/maintainers/ARCHITECTURE.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, problem := range untestedRules(string(page), declared) {
		t.Error(problem)
	}

	const bad = "## Design rules\n1. None.\n2. `TestGone`\n3. `TestTree`\n## Next\n1. Not a rule.\n"
	if got := untestedRules(bad, declared); !slices.Equal(got, []string{"a rule names no test: None.", "there is no TestGone"}) {
		t.Errorf("got %q", got)
	}
}

func untestedRules(page string, declared map[string]bool) (problems []string) {
	_, section, found := strings.Cut(page, "## Design rules\n")
	if !found {
		return []string{"there are no design rules"}
	}
	section, _, _ = strings.Cut(section, "\n## ")
	for _, rule := range ruleNumber.Split(section, -1)[1:] {
		names := testName.FindAllStringSubmatch(rule, -1)
		if len(names) == 0 {
			problems = append(problems, "a rule names no test: "+strings.TrimSpace(rule))
		}
		for _, name := range names {
			if !declared[name[1]] {
				problems = append(problems, "there is no "+name[1])
			}
		}
	}
	return problems
}
