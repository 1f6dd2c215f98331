package checker

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/known"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// findings gathers what one check found on its way to a Result.
type findings struct {
	h        *history.History
	ops      int // in the history
	result   Result
	byKind   map[string]int
	failures int
	unnoted  int                          // details that are only counted
	doubts   []string                     // why a Pass would claim too much
	known    map[string]*verdict.KnownBug // by the kind of finding: these explain it, and it is no violation
}

func newFindings(h *history.History) *findings {
	return &findings{h: h, ops: len(h.Ops), byKind: map[string]int{}}
}

// findings returns those of a check that follows the window.
func (w *window) findings() *findings {
	f := newFindings(w.h)
	f.ops = w.stream.Ops
	return f
}

// setAsideKnown makes the unmistakable bugs of the tested release no violations of a check, unless the user wants them to be.
func (f *findings) setAsideKnown(check string, lim Limits) {
	if !lim.Strict {
		f.known = known.Unmistakable(&f.h.Meta, check)
	}
}

// knownNote names the bug that certainly causes a kind of finding, for the notes of a counterexample.
func (f *findings) knownNote(check, kind string) []string {
	b := known.Causing(&f.h.Meta, check, kind)
	if b == nil {
		return nil
	}
	bug := b.For(f.h.Meta.Version)
	return []string{fmt.Sprintf("this is the known bug %s, %s: %s", bug.Bug, bug.Status(), bug.URL)}
}

// longestSentence is the maximum length of what a finding says: keys and values can be very long.
const longestSentence = 2000

// fail files a violation. kind names the broken promise, why is a sentence, ops are the few operations that show it. It
// returns the counterexample, to be filled until the next is filed; nil if there are enough of the kind.
func (f *findings) fail(kind, why string, ops []history.Op, notes ...string) *Counterexample {
	if bug := f.known[kind]; bug != nil {
		bug.Findings++
		return nil
	}
	why = verdict.ClipText(why, longestSentence)
	f.failures++
	enough := f.enough(kind)
	if f.byKind[kind]++; enough {
		f.note("%s: %s", kind, why)
		return nil
	}
	name := kind
	if n := f.byKind[kind]; n > 1 {
		name = fmt.Sprintf("%s-%d", kind, n)
	}
	ops = verdict.InOrder(append([]history.Op(nil), ops...))
	f.result.Counterexample = append(f.result.Counterexample, Counterexample{
		Name: name, Kind: kind, Why: kind + ": " + why, Ops: ops, Notes: notes, Of: f.ops,
	})
	if !slices.ContainsFunc(ops, isForgotten) {
		f.result.Counterexample[len(f.result.Counterexample)-1].Context = verdict.Around(f.h, ops)
	}
	return &f.result.Counterexample[len(f.result.Counterexample)-1]
}

// enough reports whether no more counterexamples of a kind are kept, so that there is no need to look for their operations.
func (f *findings) enough(kind string) bool {
	return f.byKind[kind] >= verdict.ExamplesPerKind || len(f.result.Counterexample) >= verdict.Examples
}

// note files something worth knowing that is not a violation.
func (f *findings) note(format string, args ...any) {
	if len(f.result.Details) > Lines {
		f.unnoted++
		return
	}
	f.result.Details = append(f.result.Details, fmt.Sprintf(format, args...))
}

// doubt files a reason for which the check may not say Pass.
func (f *findings) doubt(format string, args ...any) {
	f.doubts = append(f.doubts, fmt.Sprintf(format, args...))
}

// done concludes: judged is how many records were judged, pass what was found if all of them are right, nothing what to
// say if there were none.
func (f *findings) done(judged int, pass, nothing string) Result {
	res := f.result
	res.Ops = judged
	for _, kind := range verdict.SortedKeys(f.known) {
		if bug := *f.known[kind]; bug.Findings > 0 && !slices.Contains(res.Known, bug) {
			res.Known = append(res.Known, bug)
		}
	}
	switch {
	case f.failures > 0:
		res.Verdict, res.Why = Fail, verdict.FirstOf(res.Counterexample[0].Why, f.failures)
	case len(f.doubts) > 0:
		res.Verdict, res.Why = Unknown, f.doubts[0]
		res.Details = append(res.Details, f.doubts[1:]...)
	case judged == 0:
		res.Verdict, res.Why = Skipped, nothing
	default:
		res.Verdict, res.Why = Pass, pass
	}
	res.Details = verdict.ClipCounting(res.Details, f.unnoted)
	return res
}
