package gate

import (
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/source/change"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// fair returns a scenario without the pauses in code that the base has under another name. They would only take effect with
// the change, so an old race would seem to be new.
func (g *Gate) fair(s *scenarios.Scenario) *scenarios.Scenario {
	both, t, base := *s, s.Timing, blocksOf(g.BaseCode)
	renamed := func(function string) bool {
		return g.fileOf(base, function) == "" && g.hasOldCode(function)
	}
	slowIsRenamed := func(p scenarios.SlowPlace) bool { return renamed(p.Function) }
	both.Timing.Slow = slices.DeleteFunc(slices.Clone(t.Slow), slowIsRenamed)
	both.Timing.Branch.Slow = slices.DeleteFunc(slices.Clone(t.Branch.Slow), slowIsRenamed)
	both.Timing.Holds = slices.DeleteFunc(slices.Clone(t.Holds), func(h scenarios.Hold) bool { return renamed(h.Function) })
	return &both
}

// hasOldCode reports whether the change has renamed a function, or has moved code into it.
func (g *Gate) hasOldCode(function string) bool {
	declares := func(line string) bool { return strings.HasPrefix(line, "func ") }
	for _, b := range g.allBlocks() {
		if !strings.HasPrefix(function+".", g.symbol(b)+".") {
			continue
		}
		for _, h := range g.Hunks {
			// The first block may begin on the line after the function's name.
			if h.File != b.File || h.Line > b.Last || h.Line+len(h.New) < b.Line {
				continue
			}
			moved := slices.ContainsFunc(g.Hunks, func(other *change.Hunk) bool { return movesCode(other, h) })
			if moved || slices.ContainsFunc(h.Old, declares) {
				return true
			}
		}
	}
	return false
}

// mayBeRenamed reports whether the base may show a finding in other words. The name of a crash or a leak is so specific that this takes a
// change that has written a part of the name, has moved code, or has upgraded a dependency. Only Go source tells whether it has.
func (g *Gate) mayBeRenamed(bug *symptom.Symptom) bool {
	if bug.Check != "crashes" && bug.Check != "leaks" {
		return false
	}
	if g.NotAimed != "" || g.Checkout == nil || slices.Contains(g.parts(), dependencies) {
		return true
	}
	for _, h := range g.Hunks {
		old := namesIn(h.Old)
		if slices.ContainsFunc(namesIn(h.New), func(name string) bool { return strings.Contains(bug.Key, name) && !slices.Contains(old, name) }) {
			return true
		}
		if slices.ContainsFunc(g.Hunks, func(other *change.Hunk) bool { return other != h && movesCode(other, h) }) {
			return true
		}
	}
	return false
}

var nameOrText = regexp.MustCompile(`(?m)^(?:type|package) (\w+)|^func (?:\([^)]*\) )?(\w+)|"([^"%\\\d]{4,})`)

// namesIn returns the names that some lines declare, and the beginnings of their messages.
func namesIn(lines []string) (names []string) {
	for _, match := range nameOrText.FindAllStringSubmatch(strings.Join(lines, ""), -1) {
		names = append(names, match[1]+match[2]+match[3])
	}
	return names
}

// movesCode reports whether one hunk adds a line that another one removes. Short lines are too common to tell.
func movesCode(from, to *change.Hunk) bool {
	const shortest = 12
	return slices.ContainsFunc(from.Old, func(removed string) bool {
		removed = strings.TrimSpace(removed)
		return len(removed) >= shortest && slices.ContainsFunc(to.New, func(added string) bool { return strings.TrimSpace(added) == removed })
	})
}
