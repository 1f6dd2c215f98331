package terminal

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// chartColumns is how wide the histogram gets, with its labels.
const chartColumns = 80

// overTime draws the throughput from the start of the load to its end, and the faults below it.
func (b *block) overTime() {
	const leastSeconds, start = 3, "0 s "
	r := b.s.Latency
	seconds := min(len(r.Ended), int(r.Length/time.Second))
	if !b.s.Timed() || seconds < leastSeconds {
		return
	}
	drawn := time.Duration(seconds) * time.Second
	end := " " + length(drawn)
	columns := max(leastSeconds, b.width()-labelColumns-len(start)-len(end))
	if spare := columns % seconds; spare < columns/4 {
		columns -= spare // each second is as wide as the others
	}
	b.row("answers/s", "%s", b.style.paint(start, dim)+b.style.paint(skyline(r.Ended[:seconds], columns), cyan)+b.style.paint(end, dim))
	if len(b.s.Faults) > 0 {
		b.row("faults", "%s", pad("", len(start))+b.style.paint(b.faultMarks(drawn, columns), yellow))
	}
}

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

// faultMarks draws a line for the time of each fault, with as much of its name as fits.
func (b *block) faultMarks(drawn time.Duration, columns int) string {
	column := func(at time.Duration) int {
		return max(0, min(columns-1, int(float64(b.s.Since(at))/float64(drawn)*float64(columns))))
	}
	const shortestName = 4
	marks := []rune(pad("", columns))
	for _, f := range b.s.Faults {
		span := marks[column(f.Begin()) : max(column(f.Begin()), column(f.Over()))+1]
		copy(span, []rune(strings.Repeat("─", len(span))))
		if name := []rune(escape.Terminal(f.Name)); len(span) >= min(len(name), shortestName) {
			copy(span, name)
			if len(name) > len(span) {
				span[len(span)-1] = '…'
			}
		}
	}
	return strings.TrimRight(string(marks), " ")
}
