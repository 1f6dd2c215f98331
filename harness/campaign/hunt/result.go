package hunt

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/escape"
	"github.com/whitewater-kv/whitewater/internal/output"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/ci"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Progress is how far a hunt has come, in all calls together.
type Progress struct {
	Seed       uint64  `json:"seed"`
	Runs       int     `json:"runs"`
	Tested     float64 `json:"tested_seconds"` // that clusters were under test
	Simulated  bool    `json:"simulated"`
	Situations int     `json:"situations"`
	Findings   int     `json:"findings"`
}

func (s *State) progress() Progress {
	return Progress{s.Seed, s.Runs, s.Tested, s.Simulated, len(s.Situations), len(s.open())}
}

// String returns the progress on one line.
func (p Progress) String() string {
	how := "tested"
	if p.Simulated {
		how = "simulated"
	}
	return fmt.Sprintf("%s, %v %s, %s, %s", verdict.Count(p.Runs, "run"), seconds(p.Tested), how,
		verdict.Count(p.Situations, "situation"), verdict.Count(p.Findings, "finding"))
}

func seconds(s float64) time.Duration { return time.Duration(s) * time.Second }

// document is a hunt for programs.
type document struct {
	*State
	Verdict   string   `json:"verdict"`
	ExitCode  int      `json:"exit_code"`
	Unreached []string `json:"never_reached"`
	Code      *Code    `json:"code,omitempty"`
	Page      string   `json:"page"`
}

// Page returns the path of the page with the findings of all hunts.
func (s Store) Page() string { return filepath.Join(s.Root, pageFile) }

func (h *Hunt) outcome() campaign.Outcome {
	s, exit := h.state, h.state.exit(h.signal)
	doc := document{s, strings.ToLower(reports.Word(exit)), exit, h.opts.Space.unreached(s.Situations), h.code, h.opts.Store.Page()}
	markdown := h.markdown
	if s.Change != nil {
		markdown = h.review
	}
	return campaign.Outcome{Exit: exit, Text: h.text(doc), Markdown: markdown(doc), Document: doc}
}

func (h *Hunt) text(doc document) string {
	var b strings.Builder
	s, store := h.state, h.opts.Store
	for _, f := range s.open() {
		mark := campaign.Tick(false)
		if f.SetAside {
			mark = "!"
		}
		fmt.Fprintf(&b, "\n%s %d  %s\n", mark, f.Number, f.Title)
		rows := append(f.facts(s), []string{"scenario", store.path(s, f, ".yaml")}, []string{"repeat", store.replay(f)})
		if f.Test != "" {
			rows = append(rows, []string{"Go test", store.path(s, f, testExtension)})
		} else if f.NoTest != "" {
			rows = append(rows, []string{"no Go test", f.NoTest})
		}
		for line := range strings.Lines(output.Columns(rows)) {
			b.WriteString("     " + line)
		}
		if f.Cause != nil {
			for line := range strings.Lines(f.Cause.Text()) {
				b.WriteString("     " + line)
			}
		}
	}
	headline, rows := fmt.Sprintf("hunt in %s, seed %d: %s", s.tested(), s.Seed, s.progress()), h.notes(doc)
	if s.Change != nil {
		headline, rows = s.answer(doc.ExitCode), append(rows, s.huntRow())
	}
	fmt.Fprintf(&b, "\n%s  %s\n", reports.Word(doc.ExitCode), headline)
	b.WriteString(output.Columns(append(rows, []string{"page", doc.Page})))
	return b.String()
}

// notes says what the hunt has left open.
func (h *Hunt) notes(doc document) (rows [][]string) {
	s := h.state
	rows = slices.Concat(s.changeNotes(), s.acceptedNotes(), s.untestedSizes(), s.floodNotes(), s.undecided(), h.budgetNotes())
	if len(s.Excused) > 0 {
		rows = append(rows, []string{"excused", summary.Excuses(s.Excused)})
	}
	rows = append(rows, h.searchNotes(doc)...)
	if s.violated() {
		rows = append(rows, []string{"to accept", "copy a finding's entry from " + h.opts.Store.acceptPath(s) + " into a file for --accepted"})
	}
	if s.Interrupted || slices.ContainsFunc(s.open(), func(f *Finding) bool { return f.Unfinished(s.Simulated) }) {
		rows = append(rows, []string{"continue", fmt.Sprint(h.opts.Again, " --seed ", s.Seed)})
	}
	return rows
}

// facts describes a finding, a label and a sentence each.
func (f *Finding) facts(in *State) [][]string {
	rows := append(f.blameFacts(), []string{"first", summary.Clip(f.First, 400)}, []string{"takes", f.TakesLine()})
	if len(f.Consequences) > 0 {
		rows = append(rows, []string{"then", strings.Join(f.Consequences, ", ")})
	}
	for _, other := range f.OtherSymptoms {
		rows = append(rows, []string{"same cause", other.Title})
	}
	if f.Known != nil {
		rows = append(rows, []string{"known", f.known()})
	} else if hint := f.hint(); hint != "" {
		rows = append(rows, []string{"unnamed", hint})
	}
	shown := fmt.Sprintf("in %d of %s", f.Runs, verdict.Count(in.Runs, "run"))
	if f.FoundAt > 0 {
		shown += fmt.Sprintf(", first after %v of CPU time", seconds(f.FoundAt))
	}
	size := []string{"not shrunk", f.size()}
	if f.Shrunk {
		size[0] = "shrunk to"
	}
	if f.Seeds > 0 {
		size[1] += fmt.Sprintf("; %d of %d other seeds show it, too", f.Shown, f.Seeds)
	}
	if rows = append(rows, []string{"shown", shown}, size); f.Hurried {
		rows = append(rows, []string{"hurried", "some experiments were left out to keep the budget; they are repeated if you continue the hunt"})
	}
	return rows
}

func (f *Finding) known() string {
	text := fmt.Sprintf("%s, %s: %s", f.Known.Bug, f.Known.Status(), f.Evidence)
	if f.SetAside {
		text += "; it doesn't count as a violation"
	}
	return text
}

// hint says which known bugs a finding without a name resembles; "" = none.
func (f *Finding) hint() string {
	if f.Resemblance() != "" {
		return "it " + f.Resemblance()
	}
	if len(f.Suspects) == 0 {
		return ""
	}
	return "it may be etcd " + strings.Join(f.Suspects, " or ") + "; a replay on a release with the fix can decide that"
}

func (f *Finding) size() string {
	text := verdict.Count(f.Ops, "operation") + " and " + verdict.Count(len(f.Faults), "fault")
	if f.Requests > 0 {
		text = verdict.Count(f.Requests, "request") + " and " + verdict.Count(len(f.Faults), "fault")
	}
	return text
}

// replay is the command that shows a finding.
func (s Store) replay(f *Finding) string { return s.Program + " replay " + f.Run + s.Option }

// findingsInMarkdown limits a table, which must fit into the summary of a CI step.
const findingsInMarkdown = 100

func (h *Hunt) markdown(doc document) string {
	var b strings.Builder
	s := h.state
	fmt.Fprintf(&b, "### %s hunt in %s, seed %d\n\n%s\n", campaign.Mark(doc.ExitCode), escape.Markdown(s.tested()), s.Seed, s.progress())
	open := s.open()
	if len(open) > 0 {
		b.WriteString("\n| finding | first | takes | runs | known | repeat |\n|---|---|---|--:|---|---|\n")
	}
	for _, f := range open[:min(len(open), findingsInMarkdown)] {
		bug := ""
		if f.Known != nil {
			bug = f.Known.Bug
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %d | %s | %s |\n", escape.Markdown(f.Title), escape.Markdown(summary.Clip(f.First, 300)),
			escape.Markdown(f.TakesLine()), f.Runs, escape.Markdown(bug), escape.Code(h.opts.Store.replay(f)))
	}
	if more := len(open) - findingsInMarkdown; more > 0 {
		fmt.Fprintf(&b, "\n… and %d more\n", more)
	}
	for _, note := range h.notes(doc) {
		fmt.Fprintf(&b, "\n%s: %s\n", note[0], escape.Markdown(note[1]))
	}
	return b.String()
}

// Runs returns the hunt as one run with a check for each finding, for reports that are made for runs.
func (h *Hunt) Runs() []*summary.Summary {
	s := h.state
	exit := s.exit(h.signal)
	search := checker.Result{Checker: "search", Verdict: checker.Pass, Why: s.progress().String()}
	if exit != reports.ExitPass && exit != reports.ExitViolation {
		search.Verdict = checker.Unknown
	}
	if s.Change != nil {
		search.Why = s.answer(exit) + "; " + search.Why
	}
	checks := []checker.Result{search}
	for _, f := range s.Findings {
		c := checker.Result{Checker: f.Title, Verdict: checker.Fail, Why: f.First, Details: []string{"takes: " + f.TakesLine(), h.opts.Store.replay(f)}}
		for _, row := range f.blameFacts() {
			c.Details = append(c.Details, strings.TrimPrefix(strings.Join(row, ": "), ": "))
		}
		if f.Accepted != nil {
			c.Checker, c.Verdict, c.Why = f.Accepted.Title, checker.Skipped, "accepted: "+f.Accepted.Reason
		} else if f.cleared() && !f.SetAside {
			c.Verdict, c.Why = checker.Skipped, fmt.Sprintf("%s: %s", f.Blame.Verdict, f.Blame.Evidence())
		} else if f.SetAside && f.Known != nil {
			c.Verdict, c.Why = checker.Skipped, f.known()
		}
		checks = append(checks, c)
	}
	meta := history.Meta{Scenario: scenarioName, Target: cmp.Or(s.Store, s.Target), Version: s.Version, Seed: s.Seed}
	return []*summary.Summary{reports.Summarise(&history.History{Meta: meta}, checks, reports.Options{Signal: h.signal})}
}

// Export writes the concluded hunt as "junit", "json", "markdown", or "html". Links lead from the given folder to the store.
func (h *Hunt) Export(w io.Writer, format, folder string) error {
	switch format {
	case "junit":
		return ci.WriteJUnit(w, h.Runs()...)
	case "html":
		return h.opts.Store.writePage(w, folder)
	}
	return h.outcome().Write(w, format)
}
