package hunt

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/ci"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/internal/text/outline"
	"github.com/whitewater-kv/whitewater/reports"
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
	Leaders    int     `json:"leaders,omitempty"` // that the runs saw
	// Unfinished counts the findings that are still to be shrunk or explained. The runs for that aren't in Runs.
	Unfinished int `json:"unfinished,omitempty"`
	// Studied is the size so far of the finding that is being worked on.
	Studied string `json:"studied,omitempty"`
}

func (s *State) progress() Progress {
	return Progress{
		Seed: s.Seed, Runs: s.Runs, Tested: s.Tested, Simulated: s.Simulated,
		Situations: len(s.Situations), Findings: len(s.open()), Leaders: s.Leaders,
	}
}

// String returns the progress on one line.
func (p Progress) String() string {
	how := "tested"
	if p.Simulated {
		how = "simulated"
	}
	if p.Leaders > 0 {
		how += ", " + verdict.Count(p.Leaders, "leader")
	}
	findings := verdict.Count(p.Findings, "finding")
	if p.Studied != "" {
		findings += fmt.Sprintf(" (%d being analyzed: %s)", p.Unfinished, p.Studied)
	} else if p.Unfinished > 0 {
		findings += fmt.Sprintf(" (%d being analyzed)", p.Unfinished)
	}
	return fmt.Sprintf("%s, %v %s, %s, %s", verdict.Count(p.Runs, "run"), seconds(p.Tested), how, verdict.Count(p.Situations, "fault/load combination"), findings)
}

func seconds(s float64) time.Duration { return time.Duration(s) * time.Second }

// document is a hunt for programs.
type document struct {
	*State
	ExitCode  int      `json:"exit_code"`
	Unreached []string `json:"never_reached"`
	Code      *code    `json:"code,omitempty"`
	Warnings  []string `json:"warnings,omitempty"`
	Page      string   `json:"page"`
}

// Page returns the path of the page with the findings of all hunts.
func (s Store) Page() string { return filepath.Join(s.Root, pageFile) }

// Report returns the path of the page that has the hunt.
func (h *Hunt) Report() string { return h.opts.Store.Page() }

func (h *Hunt) outcome() campaign.Outcome {
	s, exit := h.state, h.exit()
	const findingsInMarkdown, notesInMarkdown = 20, 100 // so that it fits a comment on a pull request
	details := outline.List(s.Notes[:min(len(s.Notes), notesInMarkdown)])
	return campaign.Outcome{
		Exit: exit, Text: "\n" + h.outline(exit, findingsShown).Text(h.opts.Width),
		Markdown: h.outline(exit, findingsInMarkdown).Markdown(campaign.Mark(exit)) + "\n<details><summary>Notes in full</summary>\n\n" + details + "\n</details>\n",
		Document: document{s, exit, h.search.Unreached(), h.code, h.opts.Warnings, h.Report()},
	}
}

func (f *Finding) known() string {
	return fmt.Sprintf("%s, %s: %s", f.Known.Bug, f.Known.Status(), f.Evidence)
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

// replay is the command that shows a finding.
func (s Store) replay(h *State, f *Finding) string {
	if f.Run == "" {
		return s.runFile(h, f)
	}
	return s.Program + " replay " + f.Run + s.Option
}

// runFile is the command that runs a finding's file. That of a violation says itself how it is run.
func (s Store) runFile(h *State, f *Finding) string {
	command := s.Program + " run " + escape.Shell(s.path(h, f, ".yaml")) + s.Option
	if f.Trouble != nil {
		command += h.options()
	}
	return command
}

// Runs returns the hunt as one run with a check for each finding, for reports that are made for runs.
func (h *Hunt) Runs() []*summary.Summary {
	s := h.state
	exit := h.exit()
	search := checker.Result{Checker: "search", Verdict: checker.Pass, Why: s.progress().String()}
	if exit != reports.ExitPass && exit != reports.ExitViolation && exit != reports.ExitChanged {
		search.Verdict = checker.Unknown
	}
	if s.Change != nil {
		search.Why = h.answer(exit) + "; " + search.Why
	}
	checks := []checker.Result{search}
	for _, f := range s.Findings {
		c := checker.Result{Checker: f.Title, Verdict: checker.Fail, Why: f.First, Details: []string{"takes: " + f.TakesLine(), h.opts.Store.replay(s, f)}}
		for _, row := range f.blameFacts() {
			c.Details = append(c.Details, strings.TrimPrefix(strings.Join(row, ": "), layout.Verbatim+": "))
		}
		switch {
		case f.Blame.Guilty():
		case f.Blame != nil && !f.Blame.Passes() && !h.opts.AllowUnknown:
			c.Verdict = checker.Unknown
		case f.Accepted != nil:
			c.Checker, c.Verdict, c.Why = f.Accepted.Title, checker.Skipped, "accepted: "+f.Accepted.Reason
		case f.Blame != nil:
			c.Verdict, c.Why = checker.Skipped, fmt.Sprintf("%s: %s", f.Blame.Verdict, f.Blame.Evidence())
		}
		checks = append(checks, c)
	}
	for _, a := range s.changed() {
		c := checker.Result{Checker: a.Title, Verdict: checker.Skipped, Why: a.First}
		if h.opts.SameAnswers {
			c.Verdict = checker.Fail
		}
		for _, row := range h.changedFacts(a) {
			c.Details = append(c.Details, row[1])
		}
		checks = append(checks, c)
	}
	meta := history.Meta{Scenario: scenarioName, Target: cmp.Or(s.Store, s.Target), Version: s.Version, Etcd: s.Etcd, Seed: s.Seed}
	return []*summary.Summary{reports.Summarise(&history.History{Meta: meta}, checks, reports.Options{Signal: h.signal, Gaps: gapsOf(h.coverage())})}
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
