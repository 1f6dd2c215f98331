package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce"
	"github.com/whitewater-kv/whitewater/internal/text/outline"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports"
)

// Unless the result is verbose, it only has the facts of the most serious findings, and the titles of the rest.
const findingsShown, stepsShown = 3, 8

// outline returns the result: the verdict, what has caused it, and then the rest.
func (h *Hunt) outline(exit, mostWithFacts int) outline.Outline {
	s, verbose := h.state, h.opts.Verbose
	all := outline.Outline{{Label: h.word(exit), Title: h.answer(exit), Rows: h.verdictDetails(exit)}}
	add := func(label, title string, facts [][]string) {
		if len(all) > mostWithFacts && !verbose {
			facts = nil
		}
		all = append(all, outline.Section{Label: label, Title: title, Rows: facts})
	}
	for _, f := range s.open() {
		if s.violates(f) || f.Blame != nil && exit == reports.ExitUnknown || verbose {
			add(fmt.Sprint(f.mark(), " ", f.Number), f.Title, h.facts(f))
		}
	}
	for _, a := range s.changed() {
		add(fmt.Sprint("≠ ", a.Number), a.Title, h.changedFacts(a))
	}
	notes := s.Notes
	if !verbose {
		notes = h.notes(false)
	}
	rest := append([][]string{{"hunt", fmt.Sprintf("seed %d, %s", s.Seed, s.progress())}}, notes...)
	for _, warning := range h.opts.Warnings {
		rest = append(rest, []string{"warning", warning})
	}
	return append(all, outline.Section{Rows: append(rest, h.nextSteps(exit)...)})
}

// nextSteps says what a reader can do now.
func (h *Hunt) nextSteps(exit int) (rows [][]string) {
	s := h.state
	if s.violated() && s.Change == nil || len(s.changed()) > 0 {
		rows = append(rows, []string{"to accept", "copy an entry from " + h.opts.Store.acceptPath(s) + " into a file for --accepted"})
	}
	unfinished := slices.ContainsFunc(s.open(), func(f *Finding) bool { return f.unfinished(s.Simulated) })
	uncleared := exit == reports.ExitUnknown && s.Change != nil
	if s.Interrupted || unfinished || len(s.Overruns) > 0 || uncleared {
		rows = append(rows, []string{"continue", fmt.Sprint(h.opts.Again, " --seed ", s.Seed)})
	}
	if uncleared && s.Change.Untested() && len(s.open()) == 0 {
		rows = append(rows, []string{"to pass", "add --allow unknown, if no run can reach these lines"})
	}
	return append(rows, []string{"report", h.Report()})
}

func (f *Finding) mark() string {
	if f.Blame != nil && !f.Blame.Guilty() {
		return "?"
	}
	return campaign.Tick(false)
}

// facts describes a finding, a label and a sentence each.
func (h *Hunt) facts(f *Finding) [][]string {
	rows := slices.Concat(f.steps(), [][]string{{"proof", verdict.ClipLine(f.First, 400)}}, f.FactRows(), f.blameFacts())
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
	if f.Trouble == nil {
		rows = append(rows, h.studyFacts(f)...)
		add("test", h.opts.Store.path(h.state, f, ".yaml"))
		add("", f.describeTest())
	} else {
		add("scenario", h.opts.Store.path(h.state, f, ".yaml"))
	}
	if f.Trouble == nil && f.Accepted == nil {
		add("details", h.opts.Store.path(h.state, f, ".md"))
	}
	if f.Test != "" {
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
			rows, label = append(rows, []string{label, verdict.ClipLine(line, 200)}), ""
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
		rows = append(rows, []string{"also seen", other.Title})
	}
	if f.Resembles != nil {
		rows = append(rows, []string{"resembles", f.Resembles.String()})
	} else if hint := f.hint(); hint != "" && f.Known == nil {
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
