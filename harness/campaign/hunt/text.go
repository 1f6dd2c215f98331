package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/internal/reduce"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Unless the result is verbose, it only has all facts of the most serious finding, the main ones of the next few, and the
// titles of the rest.
const findingsShown, stepsShown = 3, 8

// text returns the result for a terminal: the verdict, what it is worth, the findings, and what to do next.
func (h *Hunt) text(doc document) string {
	var b strings.Builder
	write := func(indent string, rows ...[]string) {
		b.WriteString(layout.Fields(rows, indent, h.opts.Width, "repeat", "continue"))
	}
	b.WriteString("\n")
	write("", []string{h.word(doc.ExitCode), h.answer(doc.ExitCode)})
	notes := h.notes()
	if h.opts.Verbose {
		notes = append(notes, h.state.Notes...)
	}
	write("  ", notes...)
	item := func(i int, label, title string, facts func() [][]string) {
		shown := i < findingsShown || h.opts.Verbose
		if shown || i == findingsShown {
			b.WriteString("\n")
		}
		if write("", []string{label, title}); shown {
			write("  ", facts()...)
		}
	}
	for i, f := range h.state.open() {
		item(i, fmt.Sprint(f.mark(), " ", f.Number), f.Title, func() [][]string { return h.facts(f, i == 0 || h.opts.Verbose) })
	}
	for i, a := range h.state.changed() {
		item(i, fmt.Sprint("≠ ", a.Number), a.Title, func() [][]string { return h.changedFacts(a) })
	}
	b.WriteString("\n")
	write("", append(h.nextSteps(), []string{"report", doc.Page})...)
	return b.String()
}

func (f *Finding) mark() string {
	switch {
	case f.Blame != nil && !f.Blame.Guilty():
		return "?"
	case f.Blame == nil && f.SetAside:
		return "!"
	}
	return campaign.Tick(false)
}

// facts describes a finding, a label and a sentence each.
func (h *Hunt) facts(f *Finding, all bool) [][]string {
	rows := slices.Concat(f.steps(), [][]string{{"proof", summary.Clip(f.First, 400)}})
	if all {
		rows = append(rows, f.FactRows()...)
	}
	rows = append(rows, f.blameFacts()...)
	add := func(label, text string) {
		if text != "" {
			rows = append(rows, []string{label, text})
		}
	}
	if f.Provoked != "" {
		add("compared", h.opts.Store.path(h.state, f, provokedExtension))
	}
	if f.Accepted != nil {
		add("accepted", f.Accepted.Title+", but only at the base's failure rate")
	}
	if f.Known != nil {
		add("known", f.known())
	}
	if f.Trouble == nil && all {
		rows = append(rows, h.studyFacts(f)...)
	}
	if f.Trouble == nil {
		add("test", h.opts.Store.path(h.state, f, ".yaml"))
		add("", f.describeTest())
	} else if all {
		add("scenario", h.opts.Store.path(h.state, f, ".yaml"))
	}
	if all && f.Trouble == nil && f.Accepted == nil {
		add("details", h.opts.Store.path(h.state, f, ".md"))
	}
	if all && f.Test != "" {
		add("Go test", h.opts.Store.path(h.state, f, testExtension))
	} else if h.opts.Verbose {
		add("no Go test", f.NoTest)
	}
	add("repeat", h.opts.Store.replay(h.state, f))
	return rows
}

// steps returns the requests and the faults of a finding, once they are few.
func (f *Finding) steps() (rows [][]string) {
	list := func(label string, lines []string) {
		for _, line := range spelling.FirstFew(lines, stepsShown, "… and %d more") {
			rows, label = append(rows, []string{label, summary.Clip(line, 200)}), ""
		}
	}
	s, err := f.Parse()
	switch {
	case f.Trouble != nil:
		return nil
	case err != nil || !f.Shrunk:
		return [][]string{{"not shrunk", f.Size()}}
	}
	c := reduce.CaseOf(s)
	if !c.Form().Literal {
		list("requests", []string{fmt.Sprintf("%d of the workload %s", f.Ops, strings.Join(f.Workloads, " and "))})
	}
	for _, section := range c.Sections() {
		if section.Label == reduce.ProgramSection { // its last steps matter most
			rows = append(rows, programRows(&f.Case)...)
		} else {
			list(section.Label, section.Lines)
		}
	}
	if c.Rounds > 1 {
		rows = append(rows, []string{"", fmt.Sprintf("in %d rounds, one every %v", c.Rounds, s.Faults.Repeat.Every)})
	}
	return rows
}

// studyFacts says what experiments have shown about a violation.
func (h *Hunt) studyFacts(f *Finding) [][]string {
	rows := [][]string{{"takes", f.TakesLine()}}
	if f.Cause != nil {
		rows = append(rows, f.Cause.Rows(h.opts.Verbose)...)
	}
	for _, other := range f.OtherSymptoms {
		rows = append(rows, []string{"same cause", other.Title})
	}
	if hint := f.hint(); hint != "" && f.Known == nil {
		rows = append(rows, []string{"resembles", hint})
	}
	shown := fmt.Sprintf("in %d of %s", f.Runs, verdict.Count(h.state.Runs, "run"))
	if f.FoundAt > 0 && h.opts.Verbose {
		shown += fmt.Sprintf(", first after %v of CPU time", seconds(f.FoundAt))
	}
	if rows = append(rows, []string{"shown", shown}); len(f.Consequences) > 0 && h.opts.Verbose {
		rows = append(rows, []string{"followed by", strings.Join(f.Consequences, ", ")})
	}
	if f.Hurried {
		rows = append(rows, []string{"incomplete", "some experiments on this finding were skipped for lack of time; resume the hunt to run them"})
	}
	return rows
}
