package check

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/known"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Findings gathers what one check found on its way to a Result.
type Findings struct {
	History  *history.History
	ops      int // in the history
	Filed    verdict.Result
	byKind   map[string]int
	Failures int
	unnoted  int                          // details that are only counted
	Doubts   []string                     // why a Pass would claim too much
	Known    map[string]*verdict.KnownBug // by the kind of finding: these explain it, and it is no violation
}

// NewFindings returns the findings of a check that has the whole history.
func NewFindings(h *history.History) *Findings {
	return &Findings{History: h, ops: len(h.Ops), byKind: map[string]int{}}
}

// Findings returns those of a check that follows the window.
func (w *Window) Findings() *Findings {
	f := NewFindings(w.History)
	f.ops = w.Stream.Ops
	return f
}

// SetAsideKnown makes the unmistakable bugs of the tested release no violations of a check, unless the user wants them to be.
func (f *Findings) SetAsideKnown(check string, lim verdict.Limits) {
	if !lim.Strict {
		f.Known = known.Unmistakable(&f.History.Meta, check)
	}
}

// KnownNote names the bug that certainly causes a kind of finding, for the notes of a counterexample.
func (f *Findings) KnownNote(check, kind string) []string {
	b := known.Causing(&f.History.Meta, check, kind)
	if b == nil {
		return nil
	}
	bug := b.For(f.History.Meta.Version)
	return []string{fmt.Sprintf("this is the known bug %s, %s: %s", bug.Bug, bug.Status(), bug.URL)}
}

// longestSentence is the maximum length of what a finding says: keys and values can be very long.
const longestSentence = 2000

// Fail files a violation. kind names the broken promise, why is a sentence, ops are the few operations that show it. It
// returns the counterexample, to be filled until the next is filed; nil if there are enough of the kind.
func (f *Findings) Fail(kind, why string, ops []history.Op, notes ...string) *verdict.Counterexample {
	if bug := f.Known[kind]; bug != nil {
		bug.Findings++
		return nil
	}
	why = verdict.ClipText(why, longestSentence)
	f.Failures++
	enough := f.Enough(kind)
	if f.byKind[kind]++; enough {
		f.Note("%s: %s", kind, why)
		return nil
	}
	name := kind
	if n := f.byKind[kind]; n > 1 {
		name = fmt.Sprintf("%s-%d", kind, n)
	}
	ops = verdict.InOrder(append([]history.Op(nil), ops...))
	f.Filed.Counterexample = append(f.Filed.Counterexample, verdict.Counterexample{
		Name: name, Kind: kind, Why: kind + ": " + why, Ops: ops, Notes: notes, Of: f.ops,
	})
	if !slices.ContainsFunc(ops, isForgotten) {
		f.Filed.Counterexample[len(f.Filed.Counterexample)-1].Context = verdict.Around(f.History, ops)
	}
	return &f.Filed.Counterexample[len(f.Filed.Counterexample)-1]
}

// Enough reports whether no more counterexamples of a kind are kept, so that there is no need to look for their operations.
func (f *Findings) Enough(kind string) bool {
	return f.byKind[kind] >= verdict.ExamplesPerKind || len(f.Filed.Counterexample) >= verdict.Examples
}

// Note files something worth knowing that is not a violation.
func (f *Findings) Note(format string, args ...any) {
	if len(f.Filed.Details) > verdict.Lines {
		f.unnoted++
		return
	}
	f.Filed.Details = append(f.Filed.Details, fmt.Sprintf(format, args...))
}

// Doubt files a reason for which the check may not say Pass.
func (f *Findings) Doubt(format string, args ...any) {
	f.Doubts = append(f.Doubts, fmt.Sprintf(format, args...))
}

// Done concludes: judged is how many records were judged, pass what was found if all of them are right, nothing what to
// say if there were none.
func (f *Findings) Done(judged int, pass, nothing string) verdict.Result {
	res := f.Filed
	res.Ops = judged
	for _, kind := range verdict.SortedKeys(f.Known) {
		if bug := *f.Known[kind]; bug.Findings > 0 && !slices.Contains(res.Known, bug) {
			res.Known = append(res.Known, bug)
		}
	}
	switch {
	case f.Failures > 0:
		res.Verdict, res.Why = verdict.Fail, verdict.FirstOf(res.Counterexample[0].Why, f.Failures)
	case len(f.Doubts) > 0:
		res.Verdict, res.Why = verdict.Unknown, f.Doubts[0]
		res.Details = append(res.Details, f.Doubts[1:]...)
	case judged == 0:
		res.Verdict, res.Why = verdict.Skipped, nothing
	default:
		res.Verdict, res.Why = verdict.Pass, pass
	}
	res.Details = verdict.ClipCounting(res.Details, f.unnoted)
	return res
}
