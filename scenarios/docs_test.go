package scenarios

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/tier"
)

// experimentRow matches the rows of the fields that experiments write, and that users don't have to know.
var experimentRow = regexp.MustCompile("(?m)^\\| \\**`timing\\.(hold|trace|branch|crash)\\b.*\n")

// docs/SCENARIOS.md has the current table of fields, apart from those of experiments, which a page for maintainers has.
func TestReference(t *testing.T) {
	const header = "| field | value | default | |\n|---|---|---|---|\n"
	all := Reference(Names{})
	ofExperiments := strings.Join(experimentRow.FindAllString(all, -1), "")
	upToDate(t, "../docs/SCENARIOS.md", "<!-- fields -->\n", "<!-- /fields -->", experimentRow.ReplaceAllString(all, ""))
	upToDate(t, "../docs/maintainers/INTERNALS.md", "<!-- fields -->\n", "<!-- /fields -->", header+ofExperiments)
}

// docs/STORES.md has the current tables of fields and placeholders.
func TestTargetReference(t *testing.T) {
	upToDate(t, "../docs/STORES.md", "<!-- fields -->\n", "<!-- /fields -->", TargetReference())
}

// docs/HOSTS.md has the current table of fields.
func TestHostsReference(t *testing.T) {
	upToDate(t, "../docs/HOSTS.md", "<!-- fields -->\n", "<!-- /fields -->", HostsReference())
}

// docs/CLAIMS.md has the current list of claims.
func TestCataloguePage(t *testing.T) {
	var b strings.Builder
	b.WriteString("| claim | | holds if |\n|---|---|---|\n")
	for _, name := range Catalogue() {
		s, err := Find(name, All)
		if err != nil {
			t.Fatal(err)
		}
		var claims []string
		for _, c := range s.Claims {
			claims = append(claims, "`"+c.Expr+"`")
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", name, s.Doc, strings.Join(claims, ", "))
	}
	upToDate(t, "../docs/CLAIMS.md", "<!-- catalogue -->\n", "<!-- /catalogue -->", b.String())
}

// upToDate compares the part of a page between two marks with a text.
func upToDate(t *testing.T, path, begin, end, want string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, ok := strings.Cut(string(text), begin)
	have, after, ok2 := strings.Cut(rest, end)
	if !ok || !ok2 {
		t.Fatalf("%s has no marks for the table", path)
	}
	if tier.Updating() {
		if err := os.WriteFile(path, []byte(before+begin+want+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if have != want {
		t.Errorf("%s is not up to date: WHITEWATER_UPDATE=1 go test ./scenarios", path)
	}
}
