package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/known"
	"github.com/whitewater-kv/whitewater/checker/verdict"
)

// knownBugs are those that the checks set aside, each once.
func knownBugs(results []checker.Result) (all []verdict.KnownBug) {
	at := map[string]int{}
	for _, r := range results {
		for _, bug := range r.Known {
			if i, seen := at[bug.Bug]; seen {
				all[i].Findings += bug.Findings
				continue
			}
			at[bug.Bug] = len(all)
			all = append(all, bug)
		}
	}
	return all
}

// aboutKnown says which known bugs were set aside, and, in one line, which ones a violation may be.
func (s *Summary) aboutKnown() (lines []string) {
	suspects := s.suspects
	for _, bug := range s.Known {
		if !slices.ContainsFunc(suspects, func(b *known.Bug) bool { return b.Name() == bug.Bug }) {
			lines = append(lines, fmt.Sprintf("known bug %s: %s (%s). It is %s, and doesn't count as a violation here, except with --strict.",
				bug.Bug, bug.Title, plural(bug.Findings, "finding"), bug.Status()))
		}
	}
	switch len(suspects) {
	case 0:
		return lines
	case 1:
		bug, verb := suspects[0].For(s.Meta.Version), "may be"
		if suspects[0].Certain || suspects[0].Unmistakable {
			verb = "is"
		}
		return append(lines, fmt.Sprintf("the violation %s the known bug %s, %s: %s", verb, bug.Bug, bug.Status(), bug.Title))
	}
	var names []string
	for _, b := range suspects {
		names = append(names, fmt.Sprintf("%s (%s)", b.Name(), b.For(s.Meta.Version).Status()))
	}
	return append(lines, "the violation may be one of these known bugs: "+strings.Join(names, ", ")+"; `whitewater specimens list` describes them")
}
