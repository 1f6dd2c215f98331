package scenarios

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// experimentRow matches the rows of the fields that experiments write, and that users don't have to know.
var experimentRow = regexp.MustCompile("(?m)^\\| \\**`timing\\.(hold|trace|branch|crash)\\b.*\n")

// repeatedRow matches the rows of the fields that timing.branch shares with timing. The page names them in one sentence.
var repeatedRow = regexp.MustCompile("(?m)^\\| `timing\\.branch\\.(calm|races|slow|late|sync)\\b.*\n")

// docs/reference/scenario-files.md has the current table of fields. Those of experiments are on a page for maintainers.
func TestReference(t *testing.T) {
	all := scenarioReference(Names{})
	ofExperiments := strings.Join(experimentRow.FindAllString(all, -1), "")
	tier.UpToDate(t, "../docs/reference/scenario-files.md", "fields", experimentRow.ReplaceAllString(all, ""))
	tier.UpToDate(t, "../docs/maintainers/INTERNALS.md", "fields", fieldsHeader+repeatedRow.ReplaceAllString(ofExperiments, ""))
}

const targetPage = "../docs/reference/target-files.md"

// The reference of target files has the current tables of fields and placeholders.
func TestTargetReference(t *testing.T) {
	fields, placeholders, _ := strings.Cut(targetReference(), "\n\n")
	tier.UpToDate(t, targetPage, "fields", fields+"\n")
	tier.UpToDate(t, targetPage, "placeholders", placeholders)
}

// It also has every field of every request, with the requests that may have it.
func TestRequestReference(t *testing.T) {
	var rows []string
	requestsWith := map[string][]string{} // by row
	for _, request := range apiTable(newStore()) {
		call, isRequest := request.value.(callOf)
		if !isRequest {
			continue
		}
		for _, f := range call.fields(&described.Call{}) {
			if f.doc == "" {
				t.Errorf("%s.%s has no description", request.name, f.name)
			}
			row := fmt.Sprintf("| `%s` | %s | %s |", f.name, f.value.form(), f.doc)
			if requestsWith[row] == nil {
				rows = append(rows, row)
			}
			requestsWith[row] = append(requestsWith[row], "`"+request.name+"`")
		}
	}
	table := "| field | value | meaning | requests |\n|---|---|---|---|\n"
	every := len(requestsWith[rows[0]]) // each request has the field send
	for _, row := range rows {
		requests := strings.Join(requestsWith[row], ", ")
		if len(requestsWith[row]) == every {
			requests = "all"
		}
		table += row + " " + requests + " |\n"
	}
	tier.UpToDate(t, targetPage, "requests", table)
}

// docs/HOSTS.md has the current table of fields.
func TestHostsReference(t *testing.T) {
	tier.UpToDate(t, "../docs/HOSTS.md", "fields", hostsReference())
}

// docs/CLAIMS.md has the current list of claims.
func TestCataloguePage(t *testing.T) {
	var b strings.Builder
	b.WriteString("| claim | | holds if |\n|---|---|---|\n")
	for _, name := range Catalogue() {
		s, err := Find(name, everyName)
		if err != nil {
			t.Fatal(err)
		}
		var claims []string
		for _, c := range s.Claims {
			claims = append(claims, "`"+c.Expr+"`")
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", name, s.Doc, strings.Join(claims, ", "))
	}
	tier.UpToDate(t, "../docs/CLAIMS.md", "catalogue", b.String())
}
