package compare_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/search/figures"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// With more rows than a table has room for, the longest outage stays.
func TestLongTablesKeepTheLongestOutages(t *testing.T) {
	var cells []figures.Cell
	var runs []*summary.Summary
	for seed := range uint64(13) {
		options := example.Options{Seed: seed, Length: 5 * time.Second, Rate: 60, Nodes: 3}
		if seed == 12 {
			options.Stalls = []example.Stall{{From: example.LoadStart + time.Second, To: example.LoadStart + 2500*time.Millisecond}}
		}
		h := example.Run(options)
		run := summary.Summarise(h, example.Passed(h), summary.Options{})
		cells, runs = append(cells, figures.Cell{Scenario: "calm", Run: new(run.Document())}), append(runs, run)
	}
	tables := compare.Tables(figures.New(nil, cells), runs)
	members := tables[2]
	stalled := slices.DeleteFunc(slices.Clone(members.Rows), func(row []table.Cell) bool { return row[0].Text != "12" })
	if len(members.Rows) != 36 || len(stalled) != 3 || !strings.Contains(members.Notes[0], "3 more") {
		t.Error(members.Text(120))
	}
}
