package specimens

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/known"
	"github.com/whitewater-kv/whitewater/internal/escape"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// WriteTable writes a row for each specimen that was searched for. Searches without success count as longer than all others.
func WriteTable(w io.Writer, all []Search) error {
	out := bufio.NewWriter(w)
	fmt.Fprintln(out, "| etcd | fixed in | bug | scenario | found | median time | example of a finding | fixed release |")
	fmt.Fprintln(out, "|---|---|---|---|---|---|---|---|")
	for i := range known.All {
		b := &known.All[i]
		var times []float64
		var successes, clean, fixed int
		var example string
		for _, f := range all {
			if f.id() != b.ID() {
				continue
			}
			seconds := f.Seconds
			if f.Finding == "" {
				seconds = -1
			} else {
				successes++
				example = f.Finding // of the newest search
			}
			times = append(times, seconds)
			fixed += f.FixedRuns
			clean += f.FixedRuns - f.FixedFound
		}
		if len(times) == 0 {
			continue
		}
		fixedIn, without := b.Specimen.Good, fmt.Sprintf("%d of %d runs without it", clean, fixed)
		if b.Open() {
			fixedIn, without = "open", "–"
		}
		fmt.Fprintf(out, "| %s | %s | [%s](%s): %s | `%s` | %d of %d | %s | %s | %s |\n", b.Specimen.Bad, fixedIn, b.ID(), b.URL(),
			b.Title, b.Specimen.Scenario, successes, len(times), medianTime(times), escape.Markdown(summary.Clip(example, 160)), without)
	}
	return out.Flush()
}

// medianTime is the median of times in seconds, of which negative ones stand for searches without success.
func medianTime(times []float64) string {
	slices.SortFunc(times, func(a, b float64) int {
		if (a < 0) != (b < 0) {
			return cmp.Compare(b, a)
		}
		return cmp.Compare(a, b)
	})
	if median := times[len(times)/2]; median >= 0 {
		return fmt.Sprintf("%.0f s", median)
	}
	return "not found"
}
