package hunt

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

// testExtension ends the name of a finding's Go test.
const testExtension = "_test.go"

// publish writes the page with the findings of all hunts, and for each finding a text for an issue tracker.
func (s Store) publish() error {
	var page bytes.Buffer
	if err := s.writePage(&page, s.Root); err != nil {
		return err
	}
	entries, _, err := s.ledger()
	for _, e := range entries {
		if e.status != statusAccepted && e.Trouble == nil {
			err = errors.Join(err, campaign.Save(s.path(e.hunt, &e.Finding, ".md"), []byte(e.issue(s.steps(e)))))
		}
	}
	return errors.Join(err, campaign.Save(s.Page(), page.Bytes()))
}

// writePage writes the page for a folder, from which its links lead to the store.
func (s Store) writePage(w io.Writer, folder string) error {
	entries, hunts, err := s.ledger()
	if err != nil {
		return err
	}
	var page html.Findings
	for _, e := range entries {
		if a := e.Accepted; e.status == statusAccepted {
			page.Accepted = append(page.Accepted, html.Accepted{Title: a.Title, Reason: a.Reason, Link: a.Link, Target: e.hunt.tested(), Shown: e.shown, Runs: e.runs})
			continue
		}
		steps := s.steps(e)
		f := html.Finding{
			Title: e.Title, Status: e.status, Why: e.why, Target: e.hunt.tested(), First: verdict.ClipLine(e.First, 400), Consequences: e.Consequences,
			Shown: e.shown, Runs: e.runs, Ops: e.Ops, Faults: e.Faults, Shrunk: e.Shrunk, SeedsShown: e.Shown, Seeds: e.Seeds,
			Takes: e.TakesLine(), Cause: e.Cause, Known: e.Known, Evidence: e.Evidence,
			Scenario: s.path(e.hunt, &e.Finding, ".yaml"), TestCommand: s.runFile(e.hunt, &e.Finding), Issue: e.issue(steps), Steps: steps,
		}
		if e.Trouble == nil {
			f.Regression = e.describeTest()
		}
		if e.Test != "" {
			f.GoTest = s.path(e.hunt, &e.Finding, testExtension)
		}
		report := filepath.Join(s.Root, scenarioName, e.Run, "report.html")
		if _, err := os.Stat(report); err == nil { // otherwise, the run was pruned, or is on another machine
			f.Report, f.Command = report, s.replay(e.hunt, &e.Finding)
		}
		page.Findings = append(page.Findings, f)
	}
	for _, h := range hunts {
		page.Hunts = append(page.Hunts, html.Hunt{
			Target: h.tested(), Began: h.Began, Seed: h.Seed, Runs: h.Runs, Tested: seconds(h.Tested), Situations: len(h.Situations), Findings: len(h.open()),
			Verdict: h.Verdict, Reason: h.Reason, Notes: h.Notes, Untested: union(h.Untested, capability.Lines(gapsOf(h.Coverage))),
		})
	}
	return html.WriteFindings(w, page, folder)
}

// steps returns the story of a finding. It has none if its run wasn't simulated or is gone, and a finding is published without it then.
func (s Store) steps(e *entry) []story.Step {
	steps, _ := story.Read(filepath.Join(s.Root, scenarioName, e.Run), e.First)
	return steps
}

// options are the flags with which the command run repeats a scenario of the hunt.
func (s *State) options() string {
	if s.Simulated {
		return " --simulate"
	}
	return " --repeat 20 --until-fail"
}

// issue returns a bug report in Markdown. It needs nothing from the store, so that others can follow it.
func (e *entry) issue(steps []story.Step) string {
	var b strings.Builder
	fence := func(language string, lines []string) {
		b.WriteString("\n```" + language + "\n")
		for _, line := range lines {
			b.WriteString(escape.Fenced(strings.ReplaceAll(line, "\t", "    ")) + "\n")
		}
		b.WriteString("```\n")
	}
	tested := escape.Markdown(strings.TrimSpace(e.hunt.Store + " " + e.hunt.Version))
	fmt.Fprintf(&b, "# %s\n\n## What happened\n\nWhitewater's check %s found this in %s:\n", escape.Markdown(e.Title), escape.Code(e.Check), tested)
	fence("", []string{e.First})
	for _, fact := range e.Facts {
		fmt.Fprintf(&b, "\n%s\n", escape.Markdown(fact))
	}
	fmt.Fprintf(&b, "\nRequired conditions: %s.\n", escape.Markdown(e.TakesLine()))
	if len(steps) > 0 {
		b.WriteString("\nThese steps led to it, with the time since the start of the load:\n\n" + story.Markdown(steps))
	}
	if len(e.Consequences) > 0 {
		fmt.Fprintf(&b, "\nThe same run also had: %s.\n", escape.Markdown(strings.Join(e.Consequences, ", ")))
	}
	if e.Known != nil {
		fmt.Fprintf(&b, "\nThis is [%s](%s), %s: %s.\n", escape.Markdown(e.Known.Bug), e.Known.URL, e.Known.Status(), escape.Markdown(e.Evidence))
	}
	if e.Resemblance() != "" {
		fmt.Fprintf(&b, "\nThis %s.\n", escape.Markdown(e.Resemblance()))
	}
	if like := e.Resembles; like != nil {
		fmt.Fprintf(&b, "\nThis resembles [%s](%s), because %s.\n", escape.Markdown(like.Title), like.Link, escape.Markdown(like.Evidence))
	}
	if len(e.Log) > 0 {
		b.WriteString("\nFrom the end of the member's log:\n")
		fence("", e.Log)
	}
	if e.Rule != "" {
		fmt.Fprintf(&b, "\n## What should happen\n\n%s\n", escape.Markdown(e.Rule))
	}
	if e.Cause != nil {
		b.WriteString("\n## What experiments have shown about the cause\n" + e.Cause.Markdown())
	}
	fmt.Fprintf(&b, "\n## How to reproduce it\n\nThe smallest run has %s.", e.Size())
	if e.hunt.Simulated {
		b.WriteString(" With the same builds, the simulation reproduces it every time.")
	}
	b.WriteString(" Save this regression test as `finding.yaml`, and run it:\n")
	fence("sh", []string{"whitewater run finding.yaml"})
	scenario := string(e.fileText(e.hunt.Simulated))
	fence("yaml", strings.Split(strings.TrimSpace(scenario), "\n"))
	if e.Test != "" {
		b.WriteString("\nThis Go test reproduces it without Whitewater. It expects the responses of a correct store, so it passes after a fix:\n")
		b.WriteString("\n<details><summary>finding_test.go</summary>\n")
		fence("go", strings.Split(strings.TrimSpace(e.Test), "\n"))
		b.WriteString("\n</details>\n")
	}
	return b.String()
}
