package harness

import (
	"cmp"
	"slices"
	"strings"
)

// What is kept of a member's goroutines: so many kinds, and so many calls of a kind that every member has.
const stackKinds, usualCalls = 40, 4

// unusualFirst orders the kinds of a member's goroutines by how few of all members have them. A stuck member's goroutines that wait where
// those of a healthy one don't then come first, and only those keep their whole stacks. A kind is a line of cluster.Logs.Stacks, such as
// "2 × select in a.f < a.g".
func unusualFirst(own []string, all [][]string) []string {
	kindOf := func(line string) string { return line[max(0, strings.Index(line, "×")):] }
	members, answered := map[string]int{}, 0
	for _, lines := range all {
		for _, line := range lines {
			members[kindOf(line)]++
		}
		answered += min(1, len(lines))
	}
	lines := slices.Clone(own)
	slices.SortStableFunc(lines, func(a, b string) int { return cmp.Compare(members[kindOf(a)], members[kindOf(b)]) })
	lines = lines[:min(len(lines), stackKinds)]
	for i, line := range lines {
		if calls := strings.Split(line, " < "); answered > 1 && members[kindOf(line)] == answered {
			lines[i] = strings.Join(calls[:min(len(calls), usualCalls)], " < ")
		}
	}
	return lines
}
