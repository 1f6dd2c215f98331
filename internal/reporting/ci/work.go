package ci

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// WorkTable returns the counted work of some runs as a table in Markdown, or "" if they have none.
func WorkTable(runs ...*summary.Summary) string { return result.Work(runs...).Markdown(MarkdownBytes) }

// benchUnits are the units of the kinds of work, in the spelling of Go's benchmarks where those have one.
var benchUnits = map[work.Kind]string{
	work.Allocations: "allocs/op", work.Allocated: "B/op", work.Memory: "live-B", work.Written: "written-B/op", work.Sent: "sent-B/op",
}

func benchUnit(kind work.Kind, name string) string {
	return cmp.Or(benchUnits[kind], strings.ReplaceAll(name, "_", "-")+"/op")
}

// workLines returns a benchmark line for each role.
func workLines(s *summary.Summary) (text string) {
	for _, role := range work.Roles {
		values := ""
		for _, kind := range work.Kinds {
			if value, known := s.Work.Value(work.Metric{Kind: kind.Kind, Role: role}); known {
				values += fmt.Sprintf(" %.4f %s", value, benchUnit(kind.Kind, kind.Name))
			}
		}
		if values != "" {
			text += fmt.Sprintf("BenchmarkWork/%s/members=%s %d%s\n", runName(s), cmp.Or(string(role), "all"), s.Work.Operations, values)
		}
	}
	return text
}
