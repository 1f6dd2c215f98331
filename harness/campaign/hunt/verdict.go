package hunt

import (
	"cmp"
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
	if h.doubt() != "" && !h.opts.AllowUnknown {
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
func (s *State) violated() bool {
	return slices.ContainsFunc(s.Findings, func(f *Finding) bool {
		return f.Blame.Guilty() || s.Change == nil && !f.SetAside && f.Accepted == nil
	})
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

// answer says in a sentence what the hunt has found out.
func (h *Hunt) answer(exit int) string {
	s, doubt := h.state, h.doubt()
	if exit == reports.ExitPass && doubt != "" {
		doubt += "; this passes only because of --allow"
	}
	if s.Change == nil {
		text := fmt.Sprintf("hunt in %s, seed %d: %s", s.tested(), s.Seed, s.progress())
		if doubt != "" && !s.violated() {
			text += "; " + doubt
		}
		return text
	}
	subject := "the change from " + s.Change.Base
	switch {
	case s.violated():
		return subject + " breaks " + s.tested()
	case exit == reports.ExitChanged || exit == reports.ExitPass && len(s.changed()) > 0:
		return subject + " changes " + verdict.Count(len(s.changed()), "response") + " of " + s.tested()
	case doubt != "" || exit != reports.ExitPass:
		return subject + " isn't cleared: " + cmp.Or(doubt, "the hunt didn't finish")
	}
	return subject + " broke nothing that was tested in " + s.tested()
}
