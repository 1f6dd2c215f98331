package result

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Chart is the throughput over time as a line of text, with the faults below it.
type Chart struct {
	Start, Rate, End string   // together they form the line
	Lanes            []string // of faults, aligned with Rate; overlapping faults are in different lanes
}

// ChartOf draws a run in at most so many columns. It returns false if the load was too short.
func ChartOf(s *summary.Summary, width int) (Chart, bool) {
	const leastSeconds = 3
	r := s.Latency
	seconds := min(len(r.Ended), int(r.Length/time.Second))
	if !s.Timed() || seconds < leastSeconds {
		return Chart{}, false
	}
	drawn := time.Duration(seconds) * time.Second
	chart := Chart{Start: "0 s ", End: " " + length(drawn)}
	columns := max(leastSeconds, width-len(chart.Start)-len(chart.End))
	if spare := columns % seconds; spare < columns/4 {
		columns -= spare // each second is as wide as the others
	}
	chart.Rate = skyline(r.Ended[:seconds], columns)
	column := func(at time.Duration) int {
		return max(0, min(columns-1, int(float64(s.Since(at))/float64(drawn)*float64(columns))))
	}
	hidden := len(s.Faults)
	for lane := range mostLanes {
		if own := slices.DeleteFunc(slices.Clone(s.Faults), func(f summary.Fault) bool { return f.Lane != lane }); len(own) > 0 {
			chart.Lanes, hidden = append(chart.Lanes, drawLane(own, column)), hidden-len(own)
		}
	}
	if hidden > 0 {
		chart.Lanes = append(chart.Lanes, fmt.Sprintf("and %d more at the same time", hidden))
	}
	return chart, true
}

// mostLanes limits how many overlapping faults a chart shows.
const mostLanes = 4

// skyline draws the answers of each second. A column that stands for several seconds shows the worst one, and is a low line if that had
// no answer. The burst after an outage is cut off, because it would flatten all the rest.
func skyline(seconds []latency.Ended, columns int) string {
	answers := make([]int64, columns)
	for i := range answers {
		from := i * len(seconds) / columns
		to := max(from+1, (i+1)*len(seconds)/columns)
		answers[i] = slices.MinFunc(seconds[from:to], func(x, y latency.Ended) int { return int(x.OK - y.OK) }).OK
	}
	sorted := slices.Sorted(slices.Values(answers))
	usual := cmp.Or(sorted[columns*3/4], sorted[columns-1], 1)
	levels := []rune("_▁▂▃▄▅▆▇█")
	const usualLevel = 6
	var line strings.Builder
	for _, n := range answers {
		level := int(math.Round(usualLevel * float64(n) / float64(usual)))
		if n > 0 {
			level = max(1, level)
		}
		line.WriteRune(levels[min(level, len(levels)-1)])
	}
	return line.String()
}

// drawLane draws a line for the time of each fault, with as much of its name as fits. Where there is room, a blank separates neighbors.
func drawLane(faults []summary.Fault, column func(time.Duration) int) string {
	const shortestName = 4
	marks := slices.Repeat([]rune{' '}, column(faults[len(faults)-1].Over())+1)
	for i, f := range faults {
		first, last := column(f.Begin()), column(f.Over())
		if i+1 < len(faults) {
			last = max(first, min(last, column(faults[i+1].Begin())-2))
		}
		span := marks[first : last+1]
		copy(span, slices.Repeat([]rune{'─'}, len(span)))
		if name := []rune(escape.Terminal(f.Name)); len(span) >= min(len(name), shortestName) {
			copy(span, name)
			if len(name) > len(span) {
				span[len(span)-1] = '…'
			}
		}
	}
	return string(marks)
}
