package specimens

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/known"
	"github.com/whitewater-kv/whitewater/internal/escape"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// WriteTable writes a row for each specimen that was searched for. Searches without success count as longer than all others.
func WriteTable(w io.Writer, all []Search) error {
	out := bufio.NewWriter(w)
	fmt.Fprintln(out, "| bug | affected | fixed in | scenario | tested on | found | median time | example of a finding | control |")
	fmt.Fprintln(out, "|---|---|---|---|---|---|---|---|---|")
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
		control := fmt.Sprintf("%s: %d of %d runs without it", b.Specimen.Good, clean, fixed)
		if b.Open() {
			control = "–"
		}
		fmt.Fprintf(out, "| [%s](%s): %s | %s | %s | `%s` | %s | %d of %d | %s | %s | %s |\n", b.ID(), b.URL(), b.Title, affected(b), fixedIn(b),
			b.Specimen.Scenario, b.Specimen.Bad, successes, len(times), medianTime(times), escape.Markdown(summary.Clip(example, 160)), control)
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
		fixes = append(fixes, nextBranch(newest.Minor)+".0")
	}
	return fmt.Sprintf("%s (no fix for %s)", strings.Join(fixes, ", "), strings.Join(unfixed, ", "))
}

// nextBranch returns "3.7" for "3.6".
func nextBranch(branch string) string {
	var major, minor int
	if _, err := fmt.Sscanf(branch, "%d.%d", &major, &minor); err != nil {
		panic(fmt.Sprintf("the list of known bugs has %q, which is not a release branch", branch))
	}
	return fmt.Sprintf("%d.%d", major, minor+1)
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
