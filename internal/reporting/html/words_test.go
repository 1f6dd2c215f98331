package html

import (
	"regexp"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/reporting/html/chinese"
	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// The titles and columns of a result's tables have a translation, unless they are the same in every language.
func TestLabelsAreTranslated(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Faults: true})
	full := result.Full(summary.Summarise(h, example.Passed(h), summary.Options{}))
	neutral := regexp.MustCompile(`^(fsync\.)?p[\d.]+$`)
	labels := slices.Clone(summary.WorkHeads)
	for _, table := range []table.Table{full.Operations, full.Faults, full.Members, full.Errors, full.FromSending, full.MembersByPhase} {
		labels = append(labels, table.Title)
		for _, column := range table.Columns {
			labels = append(labels, column.Name)
		}
	}
	for _, label := range labels {
		if _, ok := chinese.Translate(label); !ok && !neutral.MatchString(label) {
			t.Errorf("no translation in chinese/tables.txt: %q", label)
		}
	}
}

// Every word is there in both languages, once.
func TestWords(t *testing.T) {
	known := map[string]bool{}
	for _, w := range words {
		if w.English == "" || w.Chinese == "" || known[w.Key] {
			t.Errorf("%q is there twice, or not in both languages", w.Key)
		}
		known[w.Key] = true
	}
}

// Values are translated and escaped, and a sentence without a translation stays as it is.
func TestSay(t *testing.T) {
	for text, want := range map[string]string{
		"found the expected violation: 3 checks passed": `<span data-zh="找到了预期的违反：3 项检查通过">found the expected violation: 3 checks passed</span>`,
		`worse: "<r>"`: `<span data-zh="变差：&#34;&lt;r&gt;&#34;">worse: &#34;&lt;r&gt;&#34;</span>`,
		"key <r> is 1": `key &lt;r&gt; is 1`,
	} {
		if got := string(say(text)); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}
