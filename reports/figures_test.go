package reports_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// A run has one count of operations and one throughput, in every report. Final reads are not among the operations.
func TestOneNumberForOneThing(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Length: 10 * time.Second})
	final := h.Ops[len(h.Ops)-1]
	final.Stage = history.Final
	h.Ops = append(h.Ops, final)
	s := reports.Summarise(h, example.Passed(h), reports.Options{})
	rate := summary.PerSecond(s.Throughput())
	for name, wants := range map[string][]string{
		"text":     {"4,000 operations", "4,001 recorded operations", " " + rate + " "},
		"markdown": {"4,000 operations", "| all | " + rate},
		"html":     {">4,000 operations<", "</span> " + rate + "</td>", ">" + rate + " over the whole load"},
		"json":     {`"operations": 4000`, fmt.Sprint(`"throughput": `, s.Throughput()), fmt.Sprint(`"achieved": `, s.Throughput())},
		"metrics":  {fmt.Sprint("\nwhitewater_throughput ", s.Throughput())},
	} {
		format, _ := reports.Find(name)
		var text strings.Builder
		if err := format.Write(&text, s); err != nil {
			t.Fatal(err)
		}
		for _, want := range wants {
			if !strings.Contains(text.String(), want) {
				t.Errorf("%s doesn't have %q", format.File, want)
			}
		}
	}
}
