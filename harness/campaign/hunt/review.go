package hunt

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/gate"
	"github.com/whitewater-kv/whitewater/internal/escape"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/ci"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// This file has the result of a hunt that judges a change, for those who review that change.

// answer says in a sentence what the hunt has found out about the change.
func (s *State) answer(exit int) string {
	change := "the change from " + s.Change.Base
	switch {
	case exit == reports.ExitViolation:
		return change + " breaks a promise of " + s.tested()
	case exit == reports.ExitPass:
		return fmt.Sprintf("%s broke nothing that was tested in %s", change, s.tested())
	case exit == reports.ExitUnknown && s.Change.Untested():
		return fmt.Sprintf("%s wasn't tested, because none of its lines ran in %s", change, s.tested())
	}
	return fmt.Sprintf("too little was tested to judge %s in %s", change, s.tested())
}

func (s *State) huntRow() []string {
	return []string{"hunt", fmt.Sprintf("seed %d, %s", s.Seed, s.progress())}
}

func (h *Hunt) review(doc document) string {
	var b strings.Builder
	s := h.state
	answer := s.answer(doc.ExitCode)
	fmt.Fprintf(&b, "### %s %s\n", campaign.Mark(doc.ExitCode), escape.Markdown(strings.ToUpper(answer[:1])+answer[1:]))
	for _, f := range s.open() {
		if !f.Blame.Guilty() {
			continue
		}
		fmt.Fprintf(&b, "\n**%s.** %s.\n\n", escape.Markdown(f.Title), escape.Markdown(f.Blame.Evidence()))
		if p := f.Blame.Place; p != nil {
			fmt.Fprintf(&b, "- Place: %s\n", escape.Markdown(p.String()))
		}
		fmt.Fprintf(&b, "- Proof: %s\n- Takes: %s\n- Repeat it: %s\n- Regression test: %s\n", escape.Markdown(summary.Clip(f.First, 300)),
			escape.Markdown(f.TakesLine()), escape.Code(h.opts.Store.replay(f)), escape.Code(h.opts.Store.path(s, f, ".yaml")))
		if p := f.Blame.Place; p != nil && len(p.Hunks) == 1 {
			fmt.Fprintf(&b, "\n```diff\n%s```\n", p.Hunks[0].Diff) // every line has a sign, so none can end the block
		}
	}
	b.WriteString("\n")
	var details []string
	for _, row := range append(h.notes(doc), s.huntRow()) {
		line := fmt.Sprintf("- %s: %s\n", row[0], escape.Markdown(row[1]))
		switch row[0] {
		case "change", "never ran", "fixed", string(gate.Old), string(gate.Undecided):
			b.WriteString(line)
		default:
			details = append(details, line)
		}
	}
	fmt.Fprintf(&b, "\n<details><summary>What was tested</summary>\n\n%s\n</details>\n", strings.Join(details, ""))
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
		case f.cleared() && b.Verdict == gate.Undecided && f.Accepted == nil && !f.SetAside:
			all = append(all, ci.Remark{Title: "undecided whether the change is to blame", Text: f.Title + ": " + b.Evidence()})
		}
	}
	for _, lines := range s.Change.Missed() {
		all = append(all, ci.Remark{File: lines.File, Line: lines.Line, Last: lines.Last, Title: "not tested", Text: "No run of the hunt has reached these lines."})
	}
	return all
}
