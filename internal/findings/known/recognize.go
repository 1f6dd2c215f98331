package known

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Match is what a finding has to do with the known bugs of the tested release.
type Match struct {
	// Is names the bug if its symptom is distinctive, and the run had what it needs. Evidence says what is distinctive.
	Is       *Bug
	Evidence string
	// LooksLike is a bug whose distinctive symptom the finding has, although the run lacked what that bug needs. The finding counts as new.
	LooksLike *Bug
	// Suspects had what they need and can cause the finding, but so can other bugs.
	Suspects []*Bug
}

// distinctive is the evidence for a bug whose findings no other bug is known to cause.
const distinctive = "nothing else is known to cause this symptom in this release"

// Recognize compares a finding with the known bugs. Of the history, it needs the outline and what Requests keeps.
func Recognize(h *history.History, f *verdict.Finding) (m Match) {
	for _, b := range Of(&h.Meta) {
		evidence, fits := b.fits(f)
		if !fits {
			continue
		}
		switch had := b.had(h, f); {
		case had && evidence != "":
			return Match{Is: b, Evidence: evidence}
		case had:
			m.Suspects = append(m.Suspects, b)
		case evidence != "":
			m.LooksLike = b
		}
	}
	return m
}

// LeadsOn reports whether a finding of the bug can cause further ones of the same check.
func (b *Bug) LeadsOn(f *verdict.Finding) bool { return b.Certain && !among(b.Harmless, f) }

// fits reports whether the bug can cause a finding. evidence is "" unless no other bug is known to.
func (b *Bug) fits(f *verdict.Finding) (evidence string, fits bool) {
	switch {
	case f.Crash != nil:
		words := slices.Concat([]string{f.Crash.Message}, f.Crash.Frames, f.Log)
		said := b.Logged != "" && slices.ContainsFunc(words, func(line string) bool { return strings.Contains(line, b.Logged) })
		return fmt.Sprintf("the member's crash message contains %q", b.Logged), said
	case among(b.Harmless, f):
		return distinctive, true
	case b.Certain || b.Unmistakable:
		return distinctive, among(b.Findings, f)
	}
	return "", among(b.Findings, f)
}

func (b *Bug) had(h *history.History, f *verdict.Finding) bool {
	return b.Needs == nil || b.Needs.Had(h, f)
}

// Explains reports whether a finding is one that the bug causes, in a run that had what it needs. It doesn't ask whether the release has the
// bug, so it also notices a bug that has come back.
func (b *Bug) Explains(h *history.History, f *verdict.Finding) bool {
	_, fits := b.fits(f)
	return fits && b.had(h, f)
}

func among(kinds []Finding, f *verdict.Finding) bool {
	return slices.ContainsFunc(kinds, func(k Finding) bool { return k.Check == f.Check && (k.Kind == "" || k.Kind == f.Kind) })
}
