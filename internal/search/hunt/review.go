package hunt

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/reporting/ci"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
)

// This file has the result of a hunt that judges a change, for those who review that change.

// blameFacts describes a finding's blame, a label and a sentence each.
func (f *Finding) blameFacts() [][]string {
	b := f.Blame
	if b == nil {
		return f.buildFacts()
	}
	return slices.Concat([][]string{{string(b.Verdict), b.Evidence()}}, f.buildFacts(), placeFacts(b.Place))
}

// placeFacts describes a place, which may be nil.
func placeFacts(p *gate.Place) (rows [][]string) {
	if p == nil {
		return nil
	}
	rows = append(rows, []string{"place", p.String()})
	if len(p.Hunks) == 1 {
		for line := range strings.Lines(p.Hunks[0].Diff) {
			rows = append(rows, []string{layout.Verbatim, strings.ReplaceAll(strings.TrimSuffix(line, "\n"), "\t", "  ")})
		}
	}
	return rows
}

// Remarks returns what a CI system should show at the lines of the change, the most important first.
func (h *Hunt) Remarks() (all []ci.Remark) {
	s := h.state
	if s.Change == nil {
		return nil
	}
	for _, f := range s.Findings {
		switch b := f.Blame; {
		case b.Guilty() && b.Place != nil:
			text := f.First + ". " + b.Evidence()
			if b.Builds == gate.BothBuilds {
				text += ". It only occurs in an upgrade from the base"
			}
			if len(b.Place.Hunks) > 1 {
				text += ". The cause is " + b.Place.String()
			}
			all = append(all, atHunks(ci.Remark{Error: true, Title: f.Title, Text: text}, b.Place)...)
		case !b.Guilty() && !b.Passes():
			all = append(all, ci.Remark{Title: "undecided whether the change is the cause", Text: f.Title + ": " + b.Evidence()})
		}
	}
	for _, a := range s.changed() {
		all = append(all, atHunks(ci.Remark{Error: h.opts.SameAnswers, Title: a.Title, Text: a.First}, a.Place)...)
	}
	for _, lines := range s.Change.Missed() {
		all = append(all, ci.Remark{File: lines.File, Line: lines.Line, Last: lines.Last, Title: "not tested", Text: "No run of the hunt has reached these lines."})
	}
	return all
}

// atHunks repeats a remark for each hunk of a place. Without one, the remark is about the whole change.
func atHunks(remark ci.Remark, p *gate.Place) (all []ci.Remark) {
	if p == nil || len(p.Hunks) == 0 {
		return []ci.Remark{remark}
	}
	for _, hunk := range p.Hunks {
		remark.File, remark.Line, remark.Last = hunk.File, hunk.Line, hunk.Last
		all = append(all, remark)
	}
	return all
}
