package summary

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
)

// knownBugs are those that the checks found, each once.
func knownBugs(results []checker.Result) (all []verdict.KnownBug) {
	for _, r := range results {
		for _, bug := range r.Known {
			all = verdict.AddKnown(all, bug)
		}
	}
	return all
}

// excused adds up the excuses that the checks used.
func excused(results []checker.Result) (all []verdict.Excused) {
	for _, r := range results {
		for _, e := range r.Excused {
			all = verdict.AddExcused(all, e)
		}
	}
	return all
}

// Excuses lists the excuses with how often each was used: "idle-watch (2), old-login (1)".
func Excuses(all []verdict.Excused) string {
	var parts []string
	for _, e := range all {
		parts = append(parts, fmt.Sprintf("%s (%d)", e.Name, e.Findings))
	}
	return strings.Join(parts, ", ")
}

// cause is the symptom that names a run with a violation; nil if there is none.
func (s *Summary) cause() *symptom.Symptom {
	if len(s.Symptoms) == 0 {
		return nil
	}
	return &s.Symptoms[0]
}

// suspects returns the known bugs that the violation may be, and whether it certainly is the only one of them.
func (s *Summary) suspects() (bugs []*known.Bug, certain bool) {
	cause := s.cause()
	if cause == nil {
		return nil, false
	}
	ids := cause.Suspects
	if cause.Known != nil {
		ids = []string{cause.Known.Bug}
	}
	for _, id := range ids {
		if bug, ok := known.Find(id); ok {
			bugs = append(bugs, bug)
		}
	}
	return bugs, cause.Known != nil
}

// aboutKnown says which known bugs the violation is, may be, or only looks like, and then which others the run has shown.
func (s *Summary) aboutKnown() []string {
	lines := s.aboutCause()
	for i, y := range s.Symptoms {
		if bug := y.Known; i > 0 && bug != nil {
			lines = append(lines, fmt.Sprintf("another violation is the known bug %s, %s: %s", bug.Bug, bug.Status(), bug.Title))
		}
	}
	return lines
}

func (s *Summary) aboutCause() (lines []string) {
	if cause := s.cause(); cause != nil && cause.Resemblance() != "" {
		lines = append(lines, "the violation "+cause.Resemblance())
	}
	suspects, certain := s.suspects()
	switch len(suspects) {
	case 0:
		return lines
	case 1:
		bug, verb := suspects[0].For(s.Meta.Release()), "may be"
		if certain {
			verb = "is"
		}
		return append(lines, fmt.Sprintf("the violation %s the known bug %s, %s: %s", verb, bug.Bug, bug.Status(), bug.Title))
	}
	var names []string
	for _, b := range suspects {
		names = append(names, fmt.Sprintf("%s (%s)", b.Name(), b.For(s.Meta.Release()).Status()))
	}
	return append(lines, "the violation may be one of these known bugs: "+strings.Join(names, ", ")+"; `whitewater specimens list` describes them")
}
