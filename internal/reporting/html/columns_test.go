package html

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// englishWords matches what is left of a sentence that was only translated in part.
var englishWords = regexp.MustCompile(`[a-z]{2,},? [a-z]+ [a-z]{2,}`)

func (m meaning) isComplete() bool {
	withoutCommands := regexp.MustCompile(`“.*?”`).ReplaceAllString(m.chinese, "")
	return m.english != "" && m.chinese != m.english && !englishWords.MatchString(withoutCommands)
}

func TestEveryColumnOfAResultIsExplained(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Faults: true})
	s := summary.Summarise(h, example.Passed(h), summary.Options{})
	full := result.Full(s)
	members := table.Table{Title: full.Members.Title, Columns: table.Numbers(strings.Fields(
		"release memory heap cpu_per_op written_per_op database fsync.mean fsync.p99 commit.mean commit.p99")...)} // the example lacks these
	for _, table := range []table.Table{full.Operations, full.Faults, full.Members, members, full.Errors, full.FromSending, full.MembersByPhase, result.Work(s)} {
		for _, c := range table.Columns {
			if m := meaningOf(table.Title, c.Name); !m.isComplete() {
				t.Errorf("%s: the column %q has no meaning in both languages", table.Title, c.Name)
			}
		}
	}
}

// Any metric can be a column of a matrix.
func TestEveryMetricIsExplained(t *testing.T) {
	for _, metric := range claims.Metrics {
		if m := meaningOf("Figures", metric.Name); !m.isComplete() {
			t.Errorf("no translation in chinese/meanings.txt: %s", metric.Doc)
		}
	}
	for name, want := range map[string]string{
		"read.p99.9{quiet}": "99.9 % of the operations", "recovery.p90": "90 % of the measured times", "write_gap": "no write was acknowledged",
	} {
		if got := meaningOf("Figures", name).english; !strings.Contains(got, want) {
			t.Errorf("%s means %q, want %q in it", name, got, want)
		}
	}
}

func TestEveryColumnOfATemplateIsExplained(t *testing.T) {
	heads, explained := regexp.MustCompile(`<thead>.*</thead>`), regexp.MustCompile(`\{\{(?:column|term) "(.*?)" "(.*?)"\}\}`)
	cells := regexp.MustCompile(`<th[ >{].*?</th>`)
	names, _ := fs.Glob(assets, "assets/*.gohtml")
	for _, name := range names {
		text, _ := assets.ReadFile(name)
		for _, cell := range cells.FindAllString(strings.Join(heads.FindAllString(string(text), -1), ""), -1) {
			computed := slices.ContainsFunc([]string{"{{head ", "{{setting ", `{{term "proof" .`}, func(call string) bool { return strings.Contains(cell, call) })
			if found := explained.FindStringSubmatch(cell); !computed && (found == nil || meaningOf(found[1], found[2]).english == "") {
				t.Errorf("%s: no meaning for %s", name, cell)
			}
		}
	}
}
