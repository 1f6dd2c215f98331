package check

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
)

// Findings gathers what one check found on its way to a Result.
type Findings struct {
	History  *history.History
	Filed    verdict.Result // so far; Done concludes it
	Failures int            // violations, with those that have no counterexample

	check   string
	limits  verdict.Limits
	ops     int            // in the history
	byKind  map[string]int // violations
	symptom map[symptom]bool
	unnoted int     // details that are only counted
	doubts  []doubt // why a Pass would claim too much
}

// symptom is what sets a finding apart from others, so that it deserves a counterexample.
type symptom struct {
	kind, variant, crash string
	bug                  *known.Bug // that it certainly is; nil = none
}

type doubt struct{ name, why string }

// NewFindings returns the findings of a check that has the whole history.
func NewFindings(check string, h *history.History, lim verdict.Limits) *Findings {
	return &Findings{History: h, check: check, limits: lim, ops: len(h.Ops), byKind: map[string]int{}, symptom: map[symptom]bool{}}
}

// Findings returns those of a check that follows the window.
func (w *Window) Findings(check string) *Findings {
	f := NewFindings(check, w.History, w.Limits)
	f.ops = w.Stream.Ops
	return f
}

const (
	// longestSentence is the maximum length of what a finding says: keys and values can be very long.
	longestSentence = 2000
	// mostSymptoms limits the counterexamples that are kept beyond verdict.Examples because each is the first of its symptom.
	mostSymptoms = 32
)

// Fail files a broken rule, which is a violation unless the table of excuses says otherwise. why is a sentence, and ops are the few
// operations that show it. Fail returns the counterexample, which can be filled until the next one is filed. It returns nil if the finding is
// excused, or if there are enough counterexamples of its kind.
func (f *Findings) Fail(found verdict.Finding, why string, ops []history.Op, notes ...string) *verdict.Counterexample {
	found.Check, why = f.check, verdict.ClipText(why, longestSentence)
	if found.Complete(ops); f.Excused(found, why) {
		return nil
	}
	f.Failures++
	kind, seen := found.Kind, f.symptomOf(found)
	if seen.bug != nil {
		f.Filed.Known = verdict.AddKnown(f.Filed.Known, seen.bug.Seen(f.History.Meta.Release()))
	}
	enough := f.hasEnough(seen)
	if f.byKind[kind]++; enough {
		f.Note("%s: %s", kind, why)
		return nil
	}
	f.symptom[seen] = true
	found.Pleas = nil
	c := verdict.Counterexample{Name: kind, Kind: kind, Finding: found, Why: kind + ": " + why, Notes: append(f.knownNote(seen.bug), notes...), Of: f.ops}
	if n := f.byKind[kind]; n > 1 {
		c.Name = fmt.Sprintf("%s-%d", kind, n)
	}
	if c.Ops = verdict.InOrder(append([]history.Op(nil), ops...)); !slices.ContainsFunc(ops, isForgotten) {
		c.Context = verdict.Around(f.History, c.Ops)
	}
	f.Filed.Counterexample = append(f.Filed.Counterexample, c)
	return &f.Filed.Counterexample[len(f.Filed.Counterexample)-1]
}

// Excused reports whether the table has an excuse for a broken rule, and counts it. Fail calls it. A check only does if it goes on in another
// way after an excused finding.
func (f *Findings) Excused(found verdict.Finding, why string) bool {
	found.Check = f.check
	e, pleaded := excuse.For(f.History, &found, f.limits)
	if e == nil {
		return false
	}
	e.Count(&f.Filed, 1)
	if !e.Passes() {
		f.Doubt(e.Name, "%s", cmp.Or(pleaded, e.Explain(why)))
	}
	return true
}

// knownNote names the bug that certainly causes a finding, for the notes of its counterexample.
func (f *Findings) knownNote(b *known.Bug) []string {
	if b == nil {
		return nil
	}
	bug := b.For(f.History.Meta.Release())
	return []string{fmt.Sprintf("this is the known bug %s, %s: %s", bug.Bug, bug.Status(), bug.URL)}
}

// Enough reports whether a finding would get no counterexample, so that there is no need to look for its operations. The first one of each
// symptom gets one, so that many findings of one bug can't hide another.
func (f *Findings) Enough(found verdict.Finding) bool { return f.hasEnough(f.symptomOf(found)) }

func (f *Findings) hasEnough(s symptom) bool {
	if !f.symptom[s] && len(f.symptom) < mostSymptoms {
		return false
	}
	return f.byKind[s.kind] >= verdict.ExamplesPerKind || len(f.Filed.Counterexample) >= verdict.Examples
}

func (f *Findings) symptomOf(found verdict.Finding) symptom {
	found.Check = f.check
	s := symptom{kind: found.Kind, variant: found.Variant, bug: known.Recognize(f.History, &found).Is}
	if found.Crash != nil {
		s.crash = found.Crash.Signature
	}
	return s
}

// Note files something worth knowing that is not a violation.
func (f *Findings) Note(format string, args ...any) {
	if len(f.Filed.Details) > verdict.Lines {
		f.unnoted++
		return
	}
	f.Filed.Details = append(f.Filed.Details, fmt.Sprintf(format, args...))
}

// Doubt files a reason for which the check may not say Pass. Hunts count undecided runs by its name, which is short and never changes:
// "too-few-operations".
func (f *Findings) Doubt(name, format string, args ...any) {
	d := doubt{name, fmt.Sprintf(format, args...)}
	switch n := len(f.doubts); {
	case n > verdict.Lines:
		f.unnoted++
	case n == 0 || f.doubts[n-1] != d:
		f.doubts = append(f.doubts, d)
	}
}

// Need states how much of some evidence the check needed and got. If that is too little, the entry's gap is a Doubt with the given name.
func (f *Findings) Need(doubt string, c history.Coverage) {
	if !c.Short() {
		c.Gap = ""
	}
	f.Filed.Coverage = append(f.Filed.Coverage, c)
	if c.Blocks() {
		f.Doubt(doubt, "%s", c.Gap)
	}
}

// Untested adds an optional gap to a result: the history can't show a part of what the check is about.
func Untested(r *verdict.Result, name, gap string) {
	r.Extent = gap
	r.Coverage = append(r.Coverage, history.Coverage{Name: name, Needed: 1, Optional: true, Gap: gap})
}

// NeedsWorkload is why a check is skipped for a list of requests, if it relies on what its workload computes. A bank's total only stays the
// same if each transfer is made from the balances that were read.
const NeedsWorkload = "this check needs its own workload, but the load was a list of requests"

// Done concludes: judged is how many records were judged, pass what was found if all of them are right, nothing what to
// say if there were none.
func (f *Findings) Done(judged int, pass, nothing string) verdict.Result {
	res := f.Filed
	res.Ops = judged
	switch {
	case f.Failures > 0:
		res.Counterexample = f.newFirst(res.Counterexample)
		res.Verdict, res.Why = verdict.Fail, verdict.FirstOf(res.Counterexample[0].Why, f.Failures)
		if len(f.doubts) > 0 {
			res.Undecided = f.doubts[0].why
		}
	case len(f.doubts) > 0:
		res.Verdict, res.Why, res.Doubt = verdict.Unknown, f.doubts[0].why, f.doubts[0].name
		for _, d := range f.doubts[1:] {
			res.Details = append(res.Details, d.why)
		}
	case judged == 0:
		res.Verdict, res.Why = verdict.Skipped, nothing
	default:
		res.Verdict, res.Why = verdict.Pass, pass
	}
	res.Details = verdict.ClipCounting(res.Details, f.unnoted)
	return res
}

// newFirst returns the counterexamples with those of known bugs at the end.
func (f *Findings) newFirst(all []verdict.Counterexample) []verdict.Counterexample {
	var fresh, familiar []verdict.Counterexample
	for _, c := range all {
		if f.symptomOf(c.Finding).bug == nil {
			fresh = append(fresh, c)
		} else {
			familiar = append(familiar, c)
		}
	}
	return append(fresh, familiar...)
}
