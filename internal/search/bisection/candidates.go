package bisection

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/stores/releases"
)

// candidates returns the releases to search, from the good one to the bad one. A module proxy may build releases that it doesn't list, so
// missing numbers count too. What can't be built is skipped when its turn comes.
func candidates(available []releases.Version, good, bad releases.Version) (all []string) {
	listed := releasesBetween(available, good, bad)
	for i, v := range listed {
		if i > 0 {
			all = append(all, gap(listed[i-1], v)...)
		}
		all = append(all, string(v))
	}
	if releases.Compare(good, bad) > 0 {
		slices.Reverse(all)
	}
	return all
}

// releasesBetween returns two releases and the available ones between them, oldest first. Pre-releases are left out, unless one of
// the two is one.
func releasesBetween(available []releases.Version, one, other releases.Version) []releases.Version {
	preview := func(v releases.Version) bool { return strings.Contains(string(v), "-") }
	all := []releases.Version{one, other}
	slices.SortFunc(all, releases.Compare)
	oldest, newest := all[0], all[1]
	for _, v := range available {
		inside := releases.Compare(oldest, v) < 0 && releases.Compare(v, newest) < 0
		if inside && (!preview(v) || preview(oldest) || preview(newest)) {
			all = append(all, v)
		}
	}
	slices.SortFunc(all, releases.Compare)
	return slices.Compact(all)
}

// gap returns the releases that are missing between two neighbours of the same minor version: 3.4.1, 3.4.3 lack 3.4.2.
func gap(a, b releases.Version) (missing []string) {
	minor, from := patch(a)
	other, to := patch(b)
	for n := from + 1; minor == other && n < to; n++ {
		missing = append(missing, fmt.Sprintf("%s.%d", minor, n))
	}
	return missing
}

// patch splits 3.5.12 into 3.5 and 12.
func patch(v releases.Version) (minor string, n int) {
	number, _, _ := strings.Cut(string(v), "-")
	dot := strings.LastIndexByte(number, '.')
	n, _ = strconv.Atoi(number[dot+1:])
	return number[:dot], n
}
