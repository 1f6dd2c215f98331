package reports_test

import (
	"context"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// staleRead returns the files of a run that has only a stale read, and for which no command but check is possible.
func staleRead(t *testing.T) map[string]string {
	t.Helper()
	h, err := history.ParseHistory(`meta load-start=10s load-end=20s
p4 n1 [11s 11.1s] put x 1 -> ok rev=2
p5 n1 [12s 12.1s] put x 2 -> ok rev=3
p6 n2 [13s 13.5s] get x -> 1 create=2 mod=2 version=1 rev=3
`)
	if err != nil {
		t.Fatal(err)
	}
	results := checker.Judge(context.Background(), h, []string{"linearizable"}, checker.Limits{})
	s := reports.Summarise(h, results, reports.Options{Reproduce: summary.Reproduce{Commands: summary.Commands{Check: []string{"whitewater check h.txt"}}}})
	files := map[string]string{}
	for _, format := range reports.Formats {
		outputs, err := format.Render(s)
		if err != nil {
			t.Fatal(err)
		}
		for _, o := range outputs {
			files[o.Path] = string(o.Data)
		}
	}
	return files
}

func TestPicturesMarkTheWrongOperation(t *testing.T) {
	files := staleRead(t)
	for name, wants := range map[string][]string{
		"counterexample/x/porcupine.html": {
			`"Description":"op 2: get x → 1"`, `"2":{"client":6,"node":"n2","when":"3.000 – 3.500 s","accused":true}`, ">Stale read<",
			"function formatCallReturn(", "function svgadd(", "const data = ", "'history-text'", // what our script needs of Porcupine's
		},
		"counterexample/x/timeline.svg": {`font-weight="700">✗ op 2: get x`, `font-weight="400">op 1: put x 2`},
		"report.html":                   {`class="op ok accused"`, "Porcupine&#39;s visualization of this violation</span></a>"},
	} {
		for _, want := range wants {
			if !strings.Contains(files[name], want) {
				t.Errorf("%s lacks %s", name, want)
			}
		}
	}
}

func TestAReportDoesNotSuggestWritingItself(t *testing.T) {
	const command = "check h.txt --html report.html"
	if files := staleRead(t); !strings.Contains(files["summary.txt"], command) || strings.Contains(files["report.html"], command) {
		t.Errorf("only the text should suggest %q:\n%s", command, files["summary.txt"])
	}
}
