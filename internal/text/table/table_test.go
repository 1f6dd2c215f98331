package table

import (
	"slices"
	"strings"
	"testing"
)

func example() Table {
	t := Table{Columns: slices.Concat(Keys("operation", "phase"), Numbers("rate", "p99"), Extras("mean", "unmeasured"), Words(""))}
	t.Add("read", "quiet", "150/s", "4 ms", "1 ms", Missing, "")
	t.Add("read", "faulty", "90/s", "≥ 2 s", "≥ 1 s", Missing, "")
	t.Add("a name that is \x1b[2Jmuch too long", "quiet", "1/s", "|", "2 ms", Missing, "")
	t.Explain("≥", "a lower bound")
	t.Explain("≤", "an upper bound")
	return t.WithoutEmptyColumns()
}

func TestText(t *testing.T) {
	for width, want := range map[int]string{
		80: `
operation                         phase    rate    p99   mean
read                              quiet   150/s   4 ms   1 ms
                                  faulty   90/s  ≥ 2 s  ≥ 1 s
a name that is ·[2Jmuch too long  quiet     1/s      |   2 ms
≥ = a lower bound
`,
		40: `
operation                 phase    rate
read                      quiet   150/s
                          faulty   90/s
a name that is ·[2Jmuch too long
                          quiet     1/s

operation                 phase     p99
read                      quiet    4 ms
                          faulty  ≥ 2 s
a name that is ·[2Jmuch too long
                          quiet       |
≥ = a lower bound
`,
	} {
		if got := example().Text(width); got != want {
			t.Errorf("at %d columns:%s", width, got)
		}
	}
	if parts := example().Parts(40, true); len(parts) != 3 || !strings.HasSuffix(parts[2][0], "mean") {
		t.Errorf("the extra column is missing: %q", parts)
	}
}

func TestWideCharactersLineUp(t *testing.T) {
	table := Table{Columns: slices.Concat(Keys("key"), Numbers("n"))}
	table.Add("配置项", "1")
	table.Add("config", "2")
	if got, want := table.Text(80), "\nkey     n\n配置项  1\nconfig  2\n"; got != want {
		t.Errorf("got%swant%s", got, want)
	}
}

func TestMarkdown(t *testing.T) {
	if got := example().Markdown(1000); !strings.Contains(got, "|---|---|--:|--:|--:|\n") || !strings.Contains(got, `| 1/s | \| | 2 ms |`) {
		t.Error(got)
	}
	if got := example().Markdown(80); !strings.Contains(got, "| 1 ms |\n\n… and 2 more rows\n\n≥ = a lower bound") {
		t.Error(got)
	}
}

func TestExtraColumnsMakeRoom(t *testing.T) {
	faults := Table{Columns: slices.Concat(Keys("fault"), Extras("for"), Numbers("errors"), Extras("catchup"), Numbers("worst"))}
	faults.Add("kill", "3 s", "1 %", "2 s", "n1")
	for width, want := range map[int]string{40: "fault for errors catchup worst", 30: "fault for errors worst", 20: "fault errors worst"} {
		if parts := faults.Parts(width, false); len(parts) != 1 || strings.Join(strings.Fields(parts[0][0]), " ") != want {
			t.Errorf("at %d columns: %q", width, parts)
		}
	}
}
