package hunt

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// exit is the exit code of the hunt so far.
func (h *Hunt) exit() int {
	codes := []int{h.signal}
	for _, u := range h.state.Undecided {
		if u.Exit == reports.ExitInternal {
			codes = append(codes, u.Exit)
		}
	}
	if len(h.blockingGaps()) > 0 && !h.opts.AllowUnknown {
		codes = append(codes, reports.ExitUnknown)
	}
	if h.state.violated() {
		codes = append(codes, reports.ExitViolation)
	}
	if h.opts.SameAnswers && len(h.state.changed()) > 0 {
		codes = append(codes, reports.ExitChanged)
	}
	return summary.Worst(codes...)
}

// word is the verdict for an exit code. Changed answers have their own one, also if they don't fail the hunt.
func (h *Hunt) word(exit int) string {
	if exit == reports.ExitPass && len(h.state.changed()) > 0 {
		exit = reports.ExitChanged
	}
	return reports.Word(exit)
}

// failed reports whether a finding or a changed answer fails the hunt.
func (h *Hunt) failed() bool {
	return h.state.violated() || h.opts.SameAnswers && len(h.state.changed()) > 0
}

// violated reports whether a finding fails the hunt.
func (s *State) violated() bool { return slices.ContainsFunc(s.Findings, s.violates) }

func (s *State) violates(f *Finding) bool {
	return f.Blame.Guilty() || s.Change == nil && f.Accepted == nil
}

// noFaultStruck reports whether the hunt has faults, and hasn't tested any of them.
func (h *Hunt) noFaultStruck() (hasFaults bool) {
	for _, f := range h.opts.Space.Faults {
		if slices.Contains(h.state.Situations, f.Name) {
			return false
		}
		hasFaults = hasFaults || h.opts.Space.Nodes == 0 || f.Least <= h.opts.Space.Nodes
	}
	return hasFaults
}

// ranWithoutFaults reports whether a hunt that should inject faults has had none, not even in a storm.
func (h *Hunt) ranWithoutFaults() bool {
	return h.opts.Space.Programs != OnlyPrograms && len(h.state.WithFault) == 0 && h.noFaultStruck()
}

// answer returns the text beside the verdict: what has decided the exit code, and how many changed lines never ran. That number limits what
// a pass is worth, so it then comes first, where no line break can separate it from the verdict.
func (h *Hunt) answer(exit int) string {
	change, cause := h.state.Change, h.cause(exit)
	if met := h.state.knownBugsMet(); met > 0 {
		cause += "; its runs met " + verdict.Count(met, "known bug")
	}
	if change == nil || change.Ran == change.Lines || change.Untested() { // in the last case, a gap has the number
		return cause
	}
	missed := fmt.Sprintf("%d of %s never ran", change.Lines-change.Ran, verdict.Count(change.Lines, "changed line"))
	if exit == reports.ExitPass {
		return missed + "; " + cause
	}
	return cause + "; " + missed
}

// cause says in a sentence what has decided the exit code.
func (h *Hunt) cause(exit int) string {
	s, gaps := h.state, h.blockingGaps()
	subject, broken, unclear, clean := "the hunt in "+s.tested(), " found a violation", " is inconclusive: ", " found no new violation"
	if s.Change != nil {
		subject, broken, unclear = "the change from "+s.Change.Base, " breaks "+s.tested(), " isn't cleared: "
		clean = " broke nothing that was tested in " + s.tested()
	}
	switch {
	case exit == reports.ExitViolation:
		return subject + broken
	case exit == reports.ExitInternal:
		return subject + unclear + "a run had an internal error"
	case summary.Interrupted(exit):
		return subject + unclear + "the search didn't finish"
	case exit == reports.ExitUnknown:
		return subject + unclear + gaps[0].Gap
	case exit == reports.ExitPass && len(gaps) > 0:
		return subject + unclear + gaps[0].Gap + "; this passes only because of --allow"
	case len(s.changed()) > 0:
		return subject + " changes " + verdict.Count(len(s.changed()), "response") + " of " + s.tested()
	}
	return subject + clean
}

// verdictDetails returns the details of a verdict that is due to missing evidence, or to an error of Whitewater.
func (h *Hunt) verdictDetails(exit int) (rows [][]string) {
	s, runs := h.state, h.state.withoutVerdict()
	if exit == reports.ExitInternal {
		runs.items = slices.DeleteFunc(runs.items, func(reason item) bool { return s.Undecided[reason.name].Exit != exit })
		return runs.rows()
	}
	if exit != reports.ExitUnknown {
		return nil
	}
	gaps := h.blockingGaps()
	for _, gap := range gaps[1:] { // the answer has the first
		rows = append(rows, []string{"also", gap.Gap})
	}
	if slices.ContainsFunc(gaps, isAboutRuns) {
		runs.items = runs.items[:min(len(runs.items), findingsShown)]
		rows = append(rows, runs.rows()...)
	}
	if h.inOvertime() && (h.declined || h.opts.Left() == 0) && len(s.unaccounted()) > 0 {
		rows = append(rows, []string{"extra time", fmt.Sprintf("%v beyond the budget weren't enough for the comparisons", h.opts.Overtime)})
	}
	return rows
}
