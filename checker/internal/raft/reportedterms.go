package raft

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// termsNeverBack checks that no member reports a lower term than before, and returns how many statuses had a term.
func termsNeverBack(f *check.Findings) (judged int) {
	h, members := f.History, map[history.NodeID]*reportedTerms{}
	for i := range h.Statuses {
		s := &h.Statuses[i]
		m := members[s.Node]
		if !s.Up && m != nil {
			m.wasDown = true
		}
		if !s.Up || s.Term == 0 {
			continue
		}
		judged++
		if m == nil || s.Member != m.last.Member {
			members[s.Node] = &reportedTerms{last: s, began: s, saved: s}
			continue
		}
		if before := m.contradicted(h, s); before != nil {
			why := fmt.Sprintf("%s was in term %d at %s and in term %d at %s", s.Node, before.Term, h.When(before.At), s.Term, h.When(s.At))
			f.Fail(verdict.OfMember(broken.ReportedTermWentBack, s.Node, s.At).Since(before.At), why, nil).
				Show(statusesOf(h, s.Node, s.At)).During(h, before.At, s.At)
			m.saved = s
		}
		m.add(h, s)
	}
	return judged
}

// reportedTerms follows the terms in one member's statuses.
type reportedTerms struct {
	last    *history.Status
	began   *history.Status // the first one with the term of last
	saved   *history.Status // the last one whose term the member must have persisted
	wasDown bool            // it has failed to answer since last
}

// savesTermWithin is how long an undisturbed member may report a new term before that is on its disk.
const savesTermWithin = time.Second

// contradicted returns the earlier status that rules out the term of the next one, or nil. Across a restart, only a persisted term counts,
// and only once the member has applied as much as before: etcd reports the term of the last entry that it has applied.
func (m *reportedTerms) contradicted(h *history.History, s *history.Status) *history.Status {
	switch {
	case s.Term < m.last.Term && !m.wasDown && !mayHaveRestarted(h, m.last, s):
		return m.last
	case s.Term < m.saved.Term && s.Applied >= m.saved.Applied && !mayHaveStartedOver(h, m.saved, s):
		return m.saved
	}
	return nil
}

// add takes the next status. A member may report a term that it hasn't persisted yet, but it doesn't apply entries in one.
func (m *reportedTerms) add(h *history.History, s *history.Status) {
	if s.Term != m.last.Term || m.wasDown {
		m.began = s
	}
	m.last, m.wasDown = s, false
	if s.Term < m.saved.Term && !mayHaveStartedOver(h, m.saved, s) {
		return
	}
	settled := func() bool {
		return s.At-m.began.At >= savesTermWithin && !verdict.FaultOn(h, s.Node, s.At-savesTermWithin, s.At)
	}
	if s.Term <= m.saved.Term || s.Applied > m.began.Applied || settled() {
		m.saved = s
	}
}

// mayHaveRestarted reports whether a fault may have ended a member's process between two of its statuses.
func mayHaveRestarted(h *history.History, before, after *history.Status) bool {
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
		return excuse.MayRestart(&f) && slices.Contains(f.Nodes, after.Node) && verdict.Active(&f, before.At, after.At)
	})
}

// mayHaveStartedOver reports whether a member may rightly have lost its Raft state between two of its statuses.
func mayHaveStartedOver(h *history.History, before, after *history.Status) bool {
	had := func(effect history.Effect) bool { return h.MayHave(effect, after.Node, before.At, after.At) }
	return h.Meta.Lossy || had(history.Replaces) || had(history.ResetsTerms)
}
