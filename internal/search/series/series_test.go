package series

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// ended is a series that came to these results.
func ended(results ...campaign.Result) *Series {
	return &Series{Jobs: make([]campaign.Job, len(results)), begun: len(results), results: results}
}

// short adds a job that was not begun.
func short(s *Series) *Series {
	s.Jobs = append(s.Jobs, campaign.Job{Name: "y"})
	return s
}

// The worst of several runs decides; what was not begun is unknown, and a violation outlives it.
func TestExit(t *testing.T) {
	run := func(code int) campaign.Result { return campaign.Result{Summary: &reports.Summary{Exit: code}} }
	noPort := campaign.Result{Err: &campaign.Error{Exit: 5, Err: errors.New("no port")}}
	for i, c := range []struct {
		s    *Series
		want int
	}{
		{ended(), 4},
		{ended(run(0), run(0)), 0},
		{ended(run(0), run(3)), 3},
		{ended(run(3), run(4)), 4},
		{short(ended(run(0))), 4},
		{short(ended(run(1), noPort)), 1},
		{ended(run(0), noPort), 5},
		{ended(run(0), campaign.Result{Err: errors.New("a bug")}), 70},
	} {
		if got := c.s.exit(); got != c.want {
			t.Errorf("series %d: exit %d, want %d", i, got, c.want)
		}
	}
}

// Among several runs, too, a missed claim comes before an inconclusive one, but not before a check that is unknown.
func TestSeriesWithMissedClaim(t *testing.T) {
	run := func(check checker.Verdict, claim string) campaign.Result {
		stated, err := harness.ParseClaims([]scenarios.Claim{{Expr: claim}})
		if err != nil {
			t.Fatal(err)
		}
		h := &history.History{Statuses: []history.Status{{Node: "n1", Up: true, Leader: "n1", Term: 1}}, Meta: history.Meta{Nodes: []history.NodeID{"n1"}, LoadEnd: 1e9}}
		return campaign.Result{Summary: reports.Summarise(h, []checker.Result{{Checker: "linearizable", Verdict: check}}, reports.Options{Claims: stated})}
	}
	missed, open, unknown := run(checker.Pass, "leader_changes == 5"), run(checker.Pass, "read.p99 < 1s"), run(checker.Unknown, "read.p99 < 1s")
	for i, test := range []struct {
		parts []campaign.Result
		want  int
	}{{[]campaign.Result{open}, 4}, {[]campaign.Result{open, missed}, 3}, {[]campaign.Result{unknown, missed}, 4}} {
		if got := ended(test.parts...).exit(); got != test.want {
			t.Errorf("series %d: exit %d, want %d", i, got, test.want)
		}
	}
}

// Seeds go up by one. Runs after the one that ends a series with UntilFail are not missing.
func TestRepeatUntilFail(t *testing.T) {
	s := Repeat(campaign.Job{Scenario: &scenarios.Scenario{Name: "calm", Seed: 5}}, 9)
	s.UntilFail = true
	c := campaign.Campaign{Run: func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
		if job.Scenario.Seed == 7 {
			return nil, &campaign.Error{Exit: 5, Err: errors.New("no port")}
		}
		return reports.Summarise(&history.History{}, []checker.Result{{Checker: "linearizable", Verdict: checker.Pass}}, reports.Options{}), nil
	}}
	o, err := c.Conduct(t.Context(), s)
	if err != nil || !strings.HasSuffix(o.Text, "calm: 2 of 3 passed, exit 5\n") || o.Table[2][1] != "calm seed=7" {
		t.Errorf("%v\n%s%s", err, o.Table, o.Text)
	}
}

// Jobs that run at the same time are reported in their order, whichever ends first.
func TestResultsInOrder(t *testing.T) {
	s := Repeat(campaign.Job{Scenario: &scenarios.Scenario{Name: "calm", Seed: 5}}, 3)
	for range s.Jobs {
		s.Next()
	}
	for _, i := range []int{2, 0, 1} {
		if err := s.Record(campaign.Result{Job: s.Jobs[i]}); err != nil {
			t.Fatal(err)
		}
	}
	for i, r := range s.results {
		if r.Name != s.Jobs[i].Name {
			t.Errorf("result %d is of %s", i, r.Name)
		}
	}
}

// A table in a step summary stays within its limit however many runs there were, and says what it left out.
func TestMarkdown(t *testing.T) {
	var results []campaign.Result
	for i := range 2000 {
		job := campaign.Job{Name: fmt.Sprintf("cell | %d", i)}
		results = append(results, campaign.Result{Job: job, Summary: &reports.Summary{Reason: strings.Repeat("<b>x", 200)}})
	}
	text := ended(results...).markdown()
	if len(text) > 60<<10 || !strings.Contains(text, "… and ") || strings.Contains(text, "<b>") || strings.Contains(text, "cell | 0") {
		t.Errorf("%d bytes: %.300s", len(text), text)
	}
}

// The page shows each result in its own cell, also if an earlier cell was left out; a store isn't made for no run.
func TestPage(t *testing.T) {
	root := filepath.Join(t.TempDir(), "runs")
	page := &Page{Store: root, File: "dir/m.yaml", Shard: "2/6"}
	for seed := range uint64(3) {
		page.Cells = append(page.Cells, scenarios.Cell{Name: fmt.Sprint("calm seed=", seed), Seed: seed, Scenario: &scenarios.Scenario{Name: "calm"}})
	}
	s := Matrix(page, page.Cells[1:])
	if err := page.store(s); err != nil || page.Path != "" {
		t.Errorf("nothing was begun: %q, %v", page.Path, err)
	}
	if _, err := os.Stat(root); err == nil {
		t.Error("a store was made for no run")
	}

	job, _ := s.Next()
	sum := &reports.Summary{Exit: reports.ExitViolation, Reason: "a lost write", Report: filepath.Join(root, "calm", "r", "report.html")}
	err := errors.Join(s.Record(campaign.Result{Job: job, Summary: sum}), page.store(s))
	if err != nil || !strings.HasPrefix(page.Path, filepath.Join(root, "matrix-m-2of6-")) {
		t.Fatalf("%q, %v", page.Path, err)
	}
	if cells := page.content(s).Cells; cells[0].Begun || cells[1].Run != sum || cells[2].Begun {
		t.Errorf("%+v", cells)
	}
	data, err := os.ReadFile(page.Path)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{">VIOLATION<", ">NOT BEGUN<", "a lost write", `href="calm/r/report.html"`} {
		if !strings.Contains(string(data), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if doc := (&Series{Page: page}).document(); doc.Index != page.Path {
		t.Errorf("the document leads to %q", doc.Index)
	}
}
