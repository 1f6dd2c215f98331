package capability

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// Gap is something that can't be tested, with the reason and the remedy.
type Gap struct {
	Role     Role
	Subject  string
	Demand   Demand
	Provider Provider // that lacks something
	Lack
	Unmet Requirement
	// Stays says that the subject remains in the scenario, because its steps are passed over anyway. Without it, a seed would mean another
	// schedule.
	Stays bool
}

// Rejects reports whether the gap keeps a run from starting. Otherwise, its subject is skipped. A probe that has failed is no reason to
// test less.
func (g Gap) Rejects() bool {
	return g.Demand == Required || g.Demand == Inherited && g.Provider != Store || g.Inconclusive
}

// Error says why the gap's subject is rejected.
func (g Gap) Error() string {
	reason := g.Lack.Error()
	switch {
	case g.Provider == Time && (g.Role == Fault || g.Role == Routine):
		return "the " + g.Subject + " fault " + reason
	case g.Role == Fault:
		return "faults: " + g.Subject + " isn't possible: " + reason
	case g.Role == Workload:
		return "load.workload: " + g.Subject + " isn't possible: " + reason
	}
	return "can't test " + g.Subject + ": " + reason
}

// Gaps is a list of them.
type Gaps []Gap

// Where returns the gaps that fit.
func (g Gaps) Where(fits func(Gap) bool) Gaps {
	return slices.DeleteFunc(slices.Clone(g), func(gap Gap) bool { return !fits(gap) })
}

// From returns the gaps that are due to one of some providers.
func (g Gaps) From(providers ...Provider) Gaps {
	return g.Where(func(gap Gap) bool { return slices.Contains(providers, gap.Provider) })
}

// About returns the gaps of one subject.
func (g Gaps) About(role Role, name string) Gaps {
	return g.Where(func(gap Gap) bool { return gap.Role == role && gap.Subject == name })
}

// Inconclusive reports whether a probe has failed without showing what the machine allows.
func (g Gaps) Inconclusive() bool {
	return slices.ContainsFunc(g, func(gap Gap) bool { return gap.Inconclusive })
}

// Group is the subjects that have the same reason.
type Group struct {
	Role     Role
	Subjects []string
	Lack
}

// Groups returns the gaps by their reasons. Faults and options share a group, because one probe decides about both.
func (g Gaps) Groups() (groups []Group) {
	isOfLoad := func(role Role) bool { return role == Workload || role == Operation }
	for _, gap := range g {
		at := slices.IndexFunc(groups, func(group Group) bool { return group.Lack == gap.Lack && isOfLoad(group.Role) == isOfLoad(gap.Role) })
		if at < 0 {
			at, groups = len(groups), append(groups, Group{Role: gap.Role, Lack: gap.Lack})
		}
		if !slices.Contains(groups[at].Subjects, gap.Subject) {
			groups[at].Subjects = append(groups[at].Subjects, gap.Subject)
		}
	}
	return groups
}

// The names of the gaps' entries in a coverage record.
const (
	PossibleEntry = "possible"
	LoadEntry     = "load"
)

// Entries returns the gaps as a part of a coverage record, with an entry for each group.
func (g Gaps) Entries() (entries []history.Coverage) {
	for _, group := range g.Groups() {
		names := strings.Join(group.Subjects, ", ")
		entry := history.Coverage{Name: LoadEntry, Needed: 1, Optional: true, Gap: group.Error()}
		switch group.Role {
		case Operation:
			entry.Gap += ": " + names
		case Workload:
			entry.Gap = "without " + names + ": " + entry.Gap
		default:
			entry.Fault, entry.Name = names, PossibleEntry
		}
		entries = append(entries, entry)
	}
	return entries
}

// Lines prints such entries as "SUBJECTS: REASON; REMEDY".
func Lines(entries []history.Coverage) (lines []string) {
	for _, entry := range entries {
		lines = append(lines, entry.Subject()+": "+entry.Gap)
	}
	return lines
}
