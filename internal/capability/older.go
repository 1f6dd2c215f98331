package capability

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// WithLines adds the gaps that only exist as Lines to some entries. Runs of release 0.5.0 and before have stored nothing else.
func WithLines(entries []history.Coverage, lines []string) []history.Coverage {
	all, printed := slices.Clone(entries), Lines(entries)
	for _, line := range lines {
		if slices.Contains(printed, line) {
			continue
		}
		names, reason, _ := strings.Cut(line, ": ")
		entry := history.Coverage{Fault: names, Name: PossibleEntry, Needed: 1, Optional: true, Gap: reason}
		if names == LoadEntry {
			entry.Fault, entry.Name = "", LoadEntry
		}
		all = append(all, entry)
	}
	return all
}
