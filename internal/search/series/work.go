package series

import (
	"fmt"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// counted returns the runs whose work can be averaged. The cells of a matrix differ, so theirs can't.
func (s *Series) counted() []*reports.Summary {
	return slices.DeleteFunc(s.Runs(), func(run *reports.Summary) bool { return run.Work == nil || !s.repeats })
}

// workText is a table of the work that the runs have counted; "" if there is none.
func (s *Series) workText() string {
	runs := s.counted()
	if len(runs) == 0 {
		return ""
	}
	text := "\n" + layout.Columns(append([][]string{summary.WorkHeads}, summary.WorkRows(runs...)...))
	if len(runs) > 1 {
		text += fmt.Sprintf("\nmeans of %d seeds, with their 95 %% intervals", len(runs))
	}
	return text + "\nwork by function: " + runs[0].Report + "\n"
}

// workLine is a metric of work over all runs.
type workLine struct {
	Mean float64  `json:"mean"`
	Lo   *float64 `json:"lo"` // the 95 % interval; null with a single run
	Hi   *float64 `json:"hi"`
}

func (s *Series) workLines() map[string]workLine {
	lines, runs := map[string]workLine{}, s.counted()
	for _, m := range work.Metrics() {
		switch values := summary.WorkOf(m, runs); len(values) {
		case 0:
		case 1:
			lines[m.Name()] = workLine{Mean: values[0]}
		default:
			e := work.Mean(values)
			lines[m.Name()] = workLine{e.Mean, new(math.Max(0, e.Mean-e.Margin)), new(e.Mean + e.Margin)}
		}
	}
	return lines
}
