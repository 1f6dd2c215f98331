package campaign

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// scope is what all runs of a campaign have measured alike. A table of runs shows it, because its rows have no room for that.
type scope struct {
	shared     map[string][]string // parts of the results' lines, by the line's name; nil = there was no run yet
	operations int64
}

var sharedLines = []string{"cluster", "sites", "load"}

func (s *scope) add(sum *reports.Summary) {
	if sum == nil || sum.Total == 0 {
		return
	}
	own := map[string][]string{}
	for _, line := range sum.Scope() {
		own[line.Name] = slices.Clone(line.Parts)
	}
	if s.operations += int64(sum.Operations()); s.shared == nil {
		s.shared = own
	}
	for name, parts := range s.shared {
		s.shared[name] = slices.DeleteFunc(parts, func(part string) bool { return !slices.Contains(own[name], part) })
	}
}

// lines returns what stands above the table, with an empty line at the end.
func (s *scope) lines() (lines [][]string) {
	for _, name := range sharedLines {
		if parts := s.shared[name]; len(parts) > 0 {
			lines = append(lines, []string{name, strings.Join(parts, " · ")})
		}
	}
	if lines == nil {
		return nil
	}
	return append(lines, []string{"ran", claims.Thousands(s.operations) + " operations in all\n"})
}
