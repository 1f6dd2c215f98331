package hunt

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce"
	"github.com/whitewater-kv/whitewater/internal/search/study"
)

// This file keeps account of the bad outcomes of a hunt that judges a change. Each has a blame.

// outcomes returns the findings, and the troubles that haven't become findings.
func (s *State) outcomes() []*Finding { return slices.Concat(s.Findings, s.Troubles) }

// unaccounted returns the outcomes that keep the change from passing, although it isn't known to be their cause.
func (s *State) unaccounted() []*Finding {
	return slices.DeleteFunc(s.outcomes(), func(f *Finding) bool { return f.Blame == nil || f.Blame.Guilty() || f.Blame.Passes() })
}

// fileTroubles counts those of a new scenario's run. A hunt without a base does that, too, because its build may become one.
func (h *Hunt) fileTroubles(r campaign.Result, generator string) {
	if h.endedByTracer(r) { // that is a limit of ours, and no fault of a change
		return
	}
	s := h.state
	for _, t := range gate.Troubles(r) {
		s.WithTrouble.add(t.Title())
		if h.opts.Gate == nil {
			continue
		}
		f := &Finding{FoundIn: s.Runs, FoundAt: s.Processor, Generator: generator}
		if i := slices.IndexFunc(s.outcomes(), func(f *Finding) bool { return f.Title == t.Title() }); i >= 0 {
			f = s.outcomes()[i]
		} else {
			s.Troubles = append(s.Troubles, f)
		}
		if f.Runs++; f.Blame == nil || f.dueAgain() {
			f.beginWithTrouble(t, r)
			h.reopen(f)
		}
	}
}

// beginWithTrouble makes a run the one whose scenario is tried on both builds. It leaves out the pauses, because those
// that aim at the change only slow down one side.
func (f *Finding) beginWithTrouble(t gate.Trouble, r campaign.Result) {
	s := *r.Scenario
	if len(s.Timing.Slow)+len(s.Timing.Holds) > 0 && t.Kind == blame.NoStart {
		t.Kind = blame.Doubt
	}
	s.Doc, s.Timing.Slow, s.Timing.Holds = t.Title(), nil, nil
	f.Trouble, f.Case = &t, study.Case{Scenario: string(s.Brief()), Workloads: s.Load.Workloads}
	f.Title, f.Check, f.First = t.Title(), t.Check, verdict.ClipLine(t.Reason, 400)
	if f.Identity = (symptom.Identity{Subject: "runs", Key: t.Title()}); r.Summary != nil {
		f.Chosen, f.Ops = r.Summary.Meta.Settings, r.Summary.Total
	}
}

// markMissedChange takes a run that has executed none of the changed lines, and records that for the findings which start from it.
func (s *State) markMissedChange(run string) {
	for _, f := range s.Findings {
		if f.Run == run && f.study == nil {
			f.Blame.MissedChange = true
		}
	}
}

// probablyOld reports whether there is evidence that an outcome happens without the change: it is accepted or a known bug, the base has
// shown it, or its run didn't reach the change.
func (f *Finding) probablyOld() bool {
	return f.Blame.Tolerated() || f.Known != nil || f.Blame.MissedChange
}

// dueAgain reports whether an outcome that the search has just met again is compared once more. This run may have a new
// cause with the same symptom. The more often that has been in vain, the more runs are passed over. A run that didn't reach the
// change is always replaced, because its scenario would hide such a cause.
func (f *Finding) dueAgain() bool {
	growth := 2
	if f.Trouble != nil {
		growth = 4
	}
	b := f.Blame
	if b == nil || b.Guilty() {
		return false
	}
	return b.MissedChange && f.study == nil || b.Finished && (!b.Passes() || f.Runs >= growth*b.Search.Shown)
}

// reopen has an outcome wait for a comparison.
func (h *Hunt) reopen(f *Finding) {
	f.Blame, f.study, f.elusive, f.Provoked = gate.NewBlame(h.factsOf(f)), nil, false, ""
}

// resumeJudging takes up what an earlier call has left open. Hunts of earlier releases didn't compare accepted findings.
func (h *Hunt) resumeJudging() {
	for _, f := range h.state.outcomes() {
		if f.Blame == nil || f.Blame.Kind != f.kind() && !f.Blame.Guilty() {
			h.reopen(f)
		}
	}
	for _, f := range h.state.unaccounted() {
		f.Blame.Finished = false
	}
}

// promote makes a finding of a trouble that the change is to blame for, or may be.
func (s *State) promote(f *Finding) {
	if i := slices.Index(s.Troubles, f); i >= 0 {
		s.Numbered++
		f.Number, s.Findings, s.Troubles = s.Numbered, append(s.Findings, f), slices.Delete(s.Troubles, i, i+1)
	}
}

func (f *Finding) kind() blame.Kind {
	switch {
	case f.Trouble != nil:
		return f.Trouble.Kind
	case f.Accepted != nil:
		return blame.Accepted
	}
	return blame.Violation
}

// mayCount reports whether a symptom may be counted as a finding. That the base has one kind of violation doesn't account
// for another kind, even if both seem to have one cause.
func (f *Finding) mayCount(seen *symptom.Symptom) bool {
	return f.Blame == nil || f.Blame.Guilty() || f.Identity == seen.Identity
}

// fileStrays takes the other violations of a run that an experiment with a finding has made on the change, if they are of
// a kind that the hunt hasn't met. They have to be accounted for like those of the search. Lists of requests and
// programs are left out, because shrinking may have made them senseless. So are accepted bugs: the search meets those
// that the change has made common, and each comparison of the others could lead to yet another one.
func (h *Hunt) fileStrays(f *Finding, r campaign.Result) {
	own, ran := h.opts.Space.Base.Target, r.Scenario.Target
	onChange := ran.Name == own.Name && ran.Binary == own.Binary && ran.Etcd == own.Etcd
	if r.Summary == nil || !onChange || h.state.violated() || r.Scenario.Checker.Strict || reduce.CaseOf(r.Scenario).Form().Literal {
		return
	}
	for _, seen := range r.Summary.Symptoms {
		met := slices.ContainsFunc(h.state.Findings, func(old *Finding) bool { return old.Identity == seen.Identity })
		if met || seen.Includes(f.Identity) {
			continue
		}
		var stray study.Case
		stray.Adopt(seen, r)
		if h.acceptanceOf(&stray) == nil {
			h.file(seen, r, "")
		}
	}
}
