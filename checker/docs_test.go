package checker

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

const checksPage = "../docs/CHECKING.md"

// Every check has a section in the manual, with the current table of its violations.
func TestViolationsAreListed(t *testing.T) {
	rows := map[string]string{} // by check
	for _, a := range anomalies {
		meaning := a.Title + " | " + strings.ToUpper(a.Seen[:1]) + a.Seen[1:] + "."
		for i, group := range strings.Split(a.kinds, "; ") {
			name, kinds, _ := strings.Cut(group, ": ")
			rows[name] += fmt.Sprintf("| `%s` | %s |\n", strings.ReplaceAll(kinds, ", ", "`, `"), meaning)
			if i == 0 { // the other checks link to this row
				meaning = fmt.Sprintf("[%s](#%s)", a.Title, name)
			}
		}
	}
	for name, table := range rows {
		tier.UpToDate(t, checksPage, name, "| kind | title | what happened |\n|---|---|---|\n"+table)
	}
	sections := sectionsOf(t, checksPage)
	for _, c := range All {
		if body := sections[c.Name]; body == "" || !strings.Contains(body, rows[c.Name]) {
			t.Errorf("%s has no section on %s with its violations", checksPage, c.Name)
		}
	}
}

// kindsOfRow matches the first cell of a table's row, if it only has names.
var kindsOfRow = regexp.MustCompile("(?m)^\\| `([^|]+)` \\|")

// Each kind in the tables of the manual is one that the check of that section can report.
func TestRulesNameRealKinds(t *testing.T) {
	found := 0
	for name, body := range sectionsOf(t, checksPage) {
		if _, isCheck := find(name); !isCheck {
			continue
		}
		for _, row := range kindsOfRow.FindAllStringSubmatch(body, -1) {
			for kind := range strings.SplitSeq(row[1], "`, `") {
				found++
				if _, known := AnomalyOf(name, kind); !known {
					t.Errorf("%s: the check %s has no kind %q", checksPage, name, kind)
				}
			}
		}
	}
	if found < 100 {
		t.Errorf("only %d kinds were found in %s", found, checksPage)
	}
}

// sectionsOf returns the texts of a page's sections by their headings.
func sectionsOf(t *testing.T, page string) map[string]string {
	t.Helper()
	data, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	sections := map[string]string{}
	for _, s := range strings.Split(string(data), "\n## ")[1:] {
		name, body, _ := strings.Cut(s, "\n")
		sections[name] = body
	}
	return sections
}
