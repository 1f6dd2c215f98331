package hunt

import (
	"fmt"
	"html"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// crowdedGate returns a gate with three accepted bugs, an old one, and ten gaps. None of that keeps it from passing.
func crowdedGate(t *testing.T) *Hunt {
	opts := gateOptions(t, 1)
	opts.Width, opts.SameAnswers, opts.Space.Requested = 80, true, []string{"kill"}
	for _, fault := range []string{"grey-leader", "lose", "packets", "move-leader", "defrag, kill-defrag", "remove", "limit", "clock", "date", "disk"} {
		gap := history.Coverage{Fault: fault, Name: "possible", Needed: 1, Optional: true, Gap: "the target file lacks what " + fault + " needs"}
		opts.Space.Gaps = append(opts.Space.Gaps, gap)
	}
	h, err := Open(opts)
	if err != nil {
		t.Fatal(err)
	}
	s := h.state
	s.Runs, s.Passed, s.Tested, s.Programs = 90, 70, 600, programState{Runs: 20, Steps: 900, WithBase: 20, WithTwin: 4}
	s.Situations, s.WithFault = []string{"kill", "workload watch"}, counts{"kill": 60}
	s.Change.Lines, s.Change.Ran = 5, 2
	s.Change.Hunks[0].Missed = []gate.Range{{File: "kv/kv.go", Line: 9, Last: 10}, {File: "kv/kv.go", Line: 14, Last: 14}}
	s.Undecided["activity/too-few-operations"] = Undecided{Runs: 6, Exit: reports.ExitUnknown, Reason: "activity: only 3 succeeded", Idle: true}
	onBoth := blame.Facts{Known: true, WithIt: blame.Count{Shown: 6, Runs: 6}, OnBase: blame.Count{Shown: 6, Runs: 6}}
	for _, title := range []string{"Early watch events", "A lease ends when an old leader resumes", "Old data after a snapshot"} {
		addFinding(h, title, onBoth).Accepted = &Acceptance{Title: title, Reason: "it is reported upstream", Link: "https://example.com/1"}
	}
	addFinding(h, "Member crashed [kill]", onBoth)
	return h
}

func addFinding(h *Hunt, title string, facts blame.Facts) *Finding {
	h.state.Numbered++
	facts.Kind = blame.Violation
	f := &Finding{Number: h.state.Numbered, Runs: 2, Blame: gate.NewBlame(facts)}
	f.Title, f.First, f.Scenario, f.Ops = title, "the proof of "+title, string(scenarios.Default().Brief()), 40
	h.state.Findings = append(h.state.Findings, f)
	return f
}

func addLeads(h *Hunt) {
	for i := range 5 {
		addFinding(h, fmt.Sprint("Missed watch event ", i+1), blame.Facts{WithIt: blame.Count{Shown: 1, Runs: 8}, OnBase: blame.Count{Runs: 8}})
	}
}

func addChangedResponse(h *Hunt) {
	hunk := gate.Hunk{Range: gate.Range{File: "kv/kv.go", Line: 4, Last: 4}, Diff: "-\twait()\n+\tdrop()\n"}
	a := &changedAnswer{Number: 1, Before: "ok: true", Now: "error: true", Place: &gate.Place{Parts: 1, Hunks: []gate.Hunk{hunk}}}
	a.Title, a.First = "Changed answer (put error)", "unexpected: a put has failed"
	a.Scenario = "version: 1\nload:\n  program:\n    - n1 put k v\n"
	h.state.Programs.Changed = append(h.state.Programs.Changed, a)
}

// concluded returns the outcome, with the paths of an ordinary store, and the text of the page.
func concluded(t *testing.T, h *Hunt, signal int) (o campaign.Outcome, page string) {
	o, err := h.Conclude(signal)
	written, readErr := os.ReadFile(h.Report())
	if err != nil || o.Problem != nil || readErr != nil {
		t.Fatal(err, o.Problem, readErr)
	}
	h.opts.Store.Root = "runs"
	h.state.Notes = slices.DeleteFunc(h.details(), func(row []string) bool { return row[0] == "code" || row[0] == "not reached" })
	return h.outcome(), html.UnescapeString(string(written))
}

func TestTheCauseOfTheExitCodeComesFirst(t *testing.T) {
	newBug := func(h *Hunt) {
		addFinding(h, "Stale read", blame.Facts{WithIt: blame.Count{Shown: 9, Runs: 9}, OnBase: blame.Count{Runs: 9}})
	}
	request := func(fault string) func(*Hunt) {
		return func(h *Hunt) { h.opts.Space.Requested = []string{fault} }
	}
	undecided := func(exit, runs int, reason string) func(*Hunt) {
		return func(h *Hunt) {
			h.state.Undecided[reports.Word(exit)] = Undecided{Runs: runs, Exit: exit, Reason: reason}
		}
	}
	for name, c := range map[string]struct {
		edits        []func(*Hunt)
		signal, exit int
		cause        string
	}{
		"finding":     {[]func(*Hunt){addLeads, addChangedResponse, newBug}, 0, reports.ExitViolation, "Stale read"},
		"response":    {[]func(*Hunt){addLeads, addChangedResponse}, 0, reports.ExitChanged, "put error"},
		"leads":       {[]func(*Hunt){addLeads}, 0, reports.ExitUnknown, "Missed watch event 1"},
		"environment": {[]func(*Hunt){undecided(reports.ExitEnvironment, 50, "no space left")}, 0, reports.ExitUnknown, "no space left"},
		"internal":    {[]func(*Hunt){addLeads, undecided(reports.ExitInternal, 1, "nil map")}, 0, reports.ExitInternal, "nil map"},
		"no line ran": {[]func(*Hunt){func(h *Hunt) { h.state.Change.Ran = 0 }}, 0, reports.ExitUnknown, "changed lines"},
		"interrupted": {[]func(*Hunt){addLeads}, reports.ExitInterrupt, reports.ExitInterrupt, "finish"},
		"not drawn":   {[]func(*Hunt){request("pause")}, 0, reports.ExitUnknown, "no run has tested pause"},
		"impossible":  {[]func(*Hunt){request("kill-defrag")}, 0, reports.ExitUnknown, "no run has tested kill-defrag"},
		"pass":        {nil, 0, reports.ExitPass, "PASS"},
	} {
		h := crowdedGate(t)
		for _, edit := range c.edits {
			edit(h)
		}
		o, _ := concluded(t, h, c.signal)
		for _, text := range []string{o.Text, o.Markdown} {
			lines := strings.SplitAfter(strings.TrimSpace(text), "\n")
			if o.Exit != c.exit || !strings.Contains(lines[0], reports.Word(c.exit)) || !strings.Contains(strings.Join(lines[:4], ""), c.cause) {
				t.Errorf("%s: want the exit code %d, and %q at the top; got %d and\n%s", name, c.exit, c.cause, o.Exit, text)
			}
		}
		for line := range strings.Lines(o.Text) {
			if utf8.RuneCountInString(line) > 81 && !strings.Contains(line, "runs/hunts/") {
				t.Errorf("%s: this line is too long: %s", name, line)
			}
		}
	}
}

func TestLinesThatNeverRanAreBesideTheVerdict(t *testing.T) {
	for ran, want := range map[int]bool{2: true, 5: false} {
		h := crowdedGate(t)
		h.state.Change.Ran = ran
		o, page := concluded(t, h, 0)
		for text, line := range map[string]string{
			o.Text:     "PASS  3 of 5 changed lines never ran; ",
			o.Markdown: "PASS: 3 of 5 changed lines never ran; ",
			page:       "<b>pass</b> · 3 of 5 changed lines never ran; ",
		} {
			if strings.Contains(text, line) != want || strings.Contains(text, "lines never ran") != want {
				t.Errorf("%d lines ran, so it is %t that this should have %q:\n%s", ran, want, line, text)
			}
		}
	}
}

func TestReportsHaveWhatTheTerminalCounts(t *testing.T) {
	h := crowdedGate(t)
	addLeads(h)
	addChangedResponse(h)
	o, page := concluded(t, h, 0)
	want := []string{"activity/too-few-operations", "only 3 succeeded", "it is reported upstream", "https://example.com/1"}
	for _, f := range h.state.Findings {
		want = append(want, f.Title, f.Blame.Evidence())
	}
	for _, gap := range h.opts.Space.Gaps {
		want = append(want, gap.Gap)
	}
	h.opts.Verbose, h.opts.Width = true, 0
	verbose := h.outcome().Text
	for _, text := range want {
		if !strings.Contains(page, text) || !strings.Contains(o.Markdown, escape.Markdown(text)) || !strings.Contains(verbose, text) {
			t.Errorf("the page, the Markdown, or the verbose result lacks %q", text)
		}
	}
	if !strings.Contains(page, h.state.Reason) || h.state.Verdict != "changed" {
		t.Errorf("the page lacks the verdict %q: %s", h.state.Verdict, h.state.Reason)
	}
}

func TestLayout(t *testing.T) {
	h := crowdedGate(t)
	addLeads(h)
	addChangedResponse(h)
	o, _ := concluded(t, h, 0)
	for name, got := range map[string]string{"gate.txt": o.Text, "gate.md": o.Markdown} {
		path := filepath.Join("testdata", name)
		if tier.Updating() {
			if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if want, err := os.ReadFile(path); err != nil || got != string(want) {
			t.Errorf("%s differs (make golden rewrites it): %v\n%s", path, err, got)
		}
	}
}
