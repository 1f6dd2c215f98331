package hunt

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/gate"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/reports/ci"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// This file has the result of a hunt that judges a change, for those who review that change.

// blameFacts describes a finding's blame, a label and a sentence each.
func (f *Finding) blameFacts() [][]string {
	b := f.Blame
	if b == nil {
		return nil
	}
	return append([][]string{{string(b.Verdict), b.Evidence()}}, placeFacts(b.Place)...)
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

func (h *Hunt) review(doc document) string {
	var b strings.Builder
	s := h.state
	answer := h.answer(doc.ExitCode)
	fmt.Fprintf(&b, "### %s %s\n", campaign.Mark(doc.ExitCode), escape.Markdown(strings.ToUpper(answer[:1])+answer[1:]))
	for _, f := range s.open() {
		fmt.Fprintf(&b, "\n**%s** (%s). %s.\n\n", escape.Markdown(f.Title), f.Blame.Verdict, escape.Markdown(f.Blame.Evidence()))
		if p := f.Blame.Place; p != nil {
			fmt.Fprintf(&b, "- Place: %s\n", escape.Markdown(p.String()))
		}
		fmt.Fprintf(&b, "- Proof: %s\n- Takes: %s\n- Repeat it: %s\n- Regression test: %s\n", escape.Markdown(summary.Clip(f.First, 300)),
			escape.Markdown(f.TakesLine()), escape.Code(h.opts.Store.replay(s, f)), escape.Code(h.opts.Store.path(s, f, ".yaml")))
		if p := f.Blame.Place; p != nil && len(p.Hunks) == 1 {
			fmt.Fprintf(&b, "\n```diff\n%s```\n", p.Hunks[0].Diff) // every line has a sign, so none can end the block
		}
	}
	b.WriteString(h.reviewChanged())
	list := func(rows [][]string) (text string) {
		for _, row := range rows {
			text += fmt.Sprintf("- %s: %s\n", row[0], escape.Markdown(row[1]))
		}
		return text
	}
	fmt.Fprintf(&b, "\n%s\n<details><summary>About the search</summary>\n\n%s\n</details>\n", list(append(h.notes(), h.nextSteps()...)), list(s.Notes))
	return b.String()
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
			for _, hunk := range b.Place.Hunks {
				text := f.First + ". " + b.Evidence()
				if len(b.Place.Hunks) > 1 {
					text += ". The cause is " + b.Place.String()
				}
				all = append(all, ci.Remark{Error: true, File: hunk.File, Line: hunk.Line, Last: hunk.Last, Title: f.Title, Text: text})
			}
		case !b.Guilty() && !b.Passes():
			all = append(all, ci.Remark{Title: "undecided whether the change is the cause", Text: f.Title + ": " + b.Evidence()})
		}
	}
	all = append(all, h.changedRemarks()...)
	for _, lines := range s.Change.Missed() {
		all = append(all, ci.Remark{File: lines.File, Line: lines.Line, Last: lines.Last, Title: "not tested", Text: "No run of the hunt has reached these lines."})
	}
	return all
}
