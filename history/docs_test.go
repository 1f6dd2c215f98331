package history

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// The examples of the pages are canonical: written again, they are the same.
func TestDocs(t *testing.T) {
	checkExamples(t, "../docs/HISTORY.md", 3)
	checkExamples(t, "../docs/maintainers/RECORDS.md", 2)
}

func checkExamples(t *testing.T, page string, count int) {
	t.Helper()
	data, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```(history|jsonl)\n(.*?)```").FindAllStringSubmatch(string(data), -1)
	if len(blocks) != count {
		t.Fatalf("%s has %d examples, want %d", page, len(blocks), count)
	}
	comments := regexp.MustCompile(`(?m)^(#.*)?\n`)
	for _, block := range blocks {
		if block[1] == "jsonl" {
			docsJSON(t, block[2])
			continue
		}
		h, err := ParseHistory(block[2])
		if err != nil {
			t.Fatal(err)
		}
		diffLines(t, comments.ReplaceAllString(block[2], ""), h.String())
	}
}

func docsJSON(t *testing.T, block string) {
	t.Helper()
	d := NewDecoder(strings.NewReader(block))
	for line := range strings.Lines(block) {
		record, err := d.Next()
		if err != nil {
			t.Fatal(err)
		}
		if got := string(AppendRecord(nil, record)); got != line {
			t.Errorf("got  %swant %s", got, line)
		}
	}
}
