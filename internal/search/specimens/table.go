package specimens

import (
	"bufio"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/findings/known"
)

// WriteBugs writes a row for each known bug, with the releases that have it and those that fix it.
func WriteBugs(w io.Writer) error {
	out := bufio.NewWriter(w)
	fmt.Fprintln(out, "| bug | what goes wrong | affected | fixed in |")
	fmt.Fprintln(out, "|---|---|---|---|")
	for _, b := range known.Reported() {
		fmt.Fprintf(out, "| [%s](%s) | %s | %s | %s |\n", b.ID(), b.URL(), b.Title, affected(b), fixedIn(b))
	}
	return out.Flush()
}

// WriteTable writes a row for each specimen that was searched for. Searches without success count as longer than all others.
func WriteTable(w io.Writer, all []Search) error {
	out := bufio.NewWriter(w)
	fmt.Fprintln(out, "| bug | scenario | tested on | found | time (median, if repeated) | control |")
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
		control := fmt.Sprintf("%s: %d of %d runs without it", b.Specimen.Good, clean, fixed)
		if b.Open() {
			control = "–"
		}
		fmt.Fprintf(out, "| [%s](%s) | `%s` | %s | %d of %d | %s | %s |\n", b.ID(), b.URL(), b.Specimen.Scenario, b.Specimen.Bad,
			successes, len(times), medianTime(times), control)
	}
	return out.Flush()
}

// affected lists the releases that have a bug, branch by branch.
func affected(b *known.Bug) string {
	var ranges []string
	for _, at := range b.Affected {
		first := fmt.Sprintf("%s.%d", at.Minor, at.First)
		switch at.Fixed {
		case 0:
			ranges = append(ranges, fmt.Sprintf("%s–%s.x", first, at.Minor))
		case at.First + 1:
			ranges = append(ranges, first)
		default:
			ranges = append(ranges, fmt.Sprintf("%s–%s.%d", first, at.Minor, at.Fixed-1))
		}
	}
	if b.Open() {
		ranges = append(ranges, b.Since+".0 and later")
	}
	return strings.Join(ranges, ", ")
}

// fixedIn lists the first release with the fix on each branch, and the branches that have no fix. People plan upgrades by this column, so
// it doesn't use the specimen's good release, which can be much later than the fix.
func fixedIn(b *known.Bug) string {
	if b.Open() {
		return "open"
	}
	var fixes, unfixed []string
	for _, at := range b.Affected {
		if at.Fixed == 0 {
			unfixed = append(unfixed, at.Minor)
		} else {
			fixes = append(fixes, fmt.Sprintf("%s.%d", at.Minor, at.Fixed))
		}
	}
	if len(unfixed) == 0 {
		return strings.Join(fixes, ", ")
	}
	if newest := b.Affected[len(b.Affected)-1]; newest.Fixed == 0 {
		fixes = append(fixes, b.FixedFor(fmt.Sprintf("%s.%d", newest.Minor, newest.First)))
	}
	return fmt.Sprintf("%s (no fix for %s)", strings.Join(fixes, ", "), strings.Join(unfixed, ", "))
}

// medianTime is the median of times in seconds, of which infinite ones stand for searches without success.
func medianTime(times []float64) string {
	slices.Sort(times)
	if median := times[len(times)/2]; !math.IsInf(median, 1) {
		return fmt.Sprintf("%.0f s", median)
	}
	return "not found"
}
