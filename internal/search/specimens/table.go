package specimens

import (
	"bufio"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/findings/known"
)

// WriteTable writes a row for each specimen that was searched for. Searches without success count as longer than all others.
func WriteTable(w io.Writer, all []Search) error {
	out := bufio.NewWriter(w)
	fmt.Fprintln(out, "| bug | scenario | tested on | found | time (median, if repeated) | control runs without the bug |")
	fmt.Fprintln(out, "|---|---|---|--:|--:|---|")
	for _, b := range known.Reported() {
		var times []float64
		var successes, clean, fixed int
		for _, f := range all {
			if f.id() != b.ID() {
				continue
			}
			seconds := f.Seconds
			if f.Finding == "" {
				seconds = math.Inf(1)
			} else {
				successes++
			}
			times = append(times, seconds)
			fixed += f.FixedRuns
			clean += f.FixedRuns - f.FixedFound
		}
		if len(times) == 0 {
			continue
		}
		control := fmt.Sprintf("%s: %d of %d", b.Specimen.Good, clean, fixed)
		if b.Open() {
			control = "–"
		}
		fmt.Fprintf(out, "| [%s](%s) | `%s` | %s | %d of %d | %s | %s |\n", b.ID(), b.URL(), b.Specimen.Scenario, b.Specimen.Bad,
			successes, len(times), medianTime(times), control)
	}
	return out.Flush()
}

// medianTime is the median of times in seconds, of which infinite ones stand for searches without success.
func medianTime(times []float64) string {
	slices.Sort(times)
	if median := times[len(times)/2]; !math.IsInf(median, 1) {
		return fmt.Sprintf("%.0f s", median)
	}
	return "not found"
}
