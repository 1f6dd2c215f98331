package series

import (
	"cmp"
	"encoding/json"
	"fmt"
	stdhtml "html"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// faultTrial is a run of ten seconds in which the leader is killed, and every operation has the same latency.
func faultTrial(took time.Duration, stated []claims.Claim) *reports.Summary {
	const start, kill, elected, end = time.Second, 4 * time.Second, 5 * time.Second, 11 * time.Second
	h := &history.History{Meta: history.Meta{Nodes: []history.NodeID{"n1", "n2", "n3"}, LoadStart: start, LoadEnd: end, Open: true, Rate: 200, Planned: 1}}
	h.Faults = []history.Fault{{
		ID: 1, Name: "kill", Target: "leader", Nodes: []history.NodeID{"n1"}, LeaderBefore: "n1", TermBefore: 1,
		Start: kill, Active: kill, Heal: elected, End: elected, TookEffect: true,
	}}
	for at := start; at < end; at += 5 * time.Millisecond {
		op := history.Op{Node: "n2", Due: at, Call: at, Return: at + took, Result: history.Result{Outcome: history.OK}}
		op.Request = history.Request{Kind: []history.Kind{history.Get, history.Put}[len(h.Ops)%2], Key: "x"}
		if at >= kill && at < elected {
			op.Result.Outcome = history.Fail
		}
		h.Ops = append(h.Ops, op)
	}
	for at := start; at <= end; at += 200 * time.Millisecond {
		for _, node := range h.Meta.Nodes {
			status := history.Status{At: at, Node: node, Up: true, Leader: "n1", Term: 1}
			if at >= elected {
				status.Leader, status.Term = "n2", 2
			}
			h.Statuses = append(h.Statuses, status)
		}
	}
	return reports.Summarise(h, []checker.Result{{Checker: "linearizable", Verdict: checker.Pass}}, reports.Options{Claims: stated})
}

// finished gives the jobs of a series these runs, in turn.
func finished(t *testing.T, s *Series, runs ...*reports.Summary) *Series {
	for i := range s.Jobs {
		job, _ := s.Next()
		if err := s.Record(campaign.Result{Job: job, Summary: runs[i%len(runs)]}); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func calm(seed uint64) *scenarios.Scenario {
	s := scenarios.Default()
	s.Name, s.Seed = "calm", seed
	return s
}

func repeatAndMatrix(t *testing.T, stated []claims.Claim) []*Series {
	runs := []*reports.Summary{faultTrial(4*time.Millisecond, stated), faultTrial(time.Millisecond, stated), faultTrial(2*time.Millisecond, stated)}
	for i, run := range runs {
		run.Meta.Seed = uint64(i + 1)
	}
	page := &Page{File: "m.yaml"}
	for i := range 2 * len(runs) {
		settings := map[string]string{"target.nodes": fmt.Sprint(3 + i/len(runs)), "load.rate": "200/s"}
		s := calm(uint64(1 + i%len(runs)))
		name := fmt.Sprintf("calm load.rate=200/s target.nodes=%s seed=%d", settings["target.nodes"], s.Seed)
		page.Cells = append(page.Cells, scenarios.Cell{Name: name, Scenario: s, Settings: settings})
	}
	return []*Series{
		finished(t, Repeat(campaign.Job{Scenario: calm(1)}, len(runs)), runs...),
		finished(t, Matrix(page, page.Cells), runs...),
	}
}

func exported(t *testing.T, s *Series, format string) string {
	var out strings.Builder
	if err := s.Export(&out, format, "."); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// The repetition has no terminal, and the matrix a narrow one.
func TestLayout(t *testing.T) {
	all := repeatAndMatrix(t, nil)
	all[1].Width = 80
	for name, s := range map[string]*Series{"repeat.txt": all[0], "matrix-80.txt": all[1]} {
		var text strings.Builder
		o := campaign.Outcome{Width: s.Width, Table: s.table(), Text: s.text()}
		path, err := filepath.Join("testdata", name), o.Write(&text, "text")
		if tier.Updating() {
			err = os.WriteFile(path, []byte(text.String()), 0o644)
		}
		want, unread := os.ReadFile(path)
		if err != nil || unread != nil || text.String() != string(want) || layout.IsWider(text.String(), cmp.Or(s.Width, table.LogWidth)) {
			t.Errorf("%s differs, or is too wide (make golden rewrites it): %v, %v\n%s", path, err, unread, &text)
		}
	}
}

func TestABusyMachineCastsDoubtOnAClosedLoopsRate(t *testing.T) {
	for _, c := range []struct {
		open    bool
		steal   float64
		doubted bool
	}{{false, .3, true}, {false, 0, false}, {true, .3, false}} {
		h := &history.History{Meta: history.Meta{LoadStart: time.Second, LoadEnd: 3 * time.Second, Open: c.open}}
		for at := h.Meta.LoadStart; at < h.Meta.LoadEnd; at += 10 * time.Millisecond {
			op := history.Op{Due: at, Call: at, Return: at + time.Millisecond}
			op.Request.Kind, op.Result.Outcome = history.Get, history.OK
			h.Ops = append(h.Ops, op)
		}
		run := reports.Summarise(h, nil, reports.Options{Fidelity: summary.Fidelity{Steal: c.steal}})
		s := finished(t, Repeat(campaign.Job{Scenario: calm(1)}, 2), run)
		if marked := strings.Contains(s.text(), "≥ 100/s"); marked != c.doubted {
			t.Errorf("%+v:\n%s", c, s.text())
		}
		if warned := run.Untrusted() != "" && strings.Contains(run.DelayedFigures(), "rates"); warned != c.doubted {
			t.Errorf("%+v: the warning is about %s", c, run.DelayedFigures())
		}
	}
}

func TestEveryMetricIsInTheJSON(t *testing.T) {
	for _, s := range repeatAndMatrix(t, nil) {
		var doc document
		if err := json.Unmarshal([]byte(exported(t, s, "json")), &doc); err != nil {
			t.Fatal(err)
		}
		names := doc.Runs[0].Run.MetricNames()
		if len(doc.Figures) != len(s.Jobs)/3 || !slices.Contains(names, "recovery.max") {
			t.Fatalf("%d groups with the metrics %v", len(doc.Figures), names)
		}
		for _, name := range names {
			var want []float64
			for _, line := range doc.Runs[:3] {
				quantity, _ := line.Run.Measure(name)
				want = append(want, quantity.Value)
			}
			slices.Sort(want)
			for _, group := range doc.Figures {
				if got := group.Metrics[name]; len(got.Values) != 3 || !slices.Equal([]float64{got.Min, got.Median, got.Max}, want) {
					t.Errorf("%s, %s: got %+v, want %v", s.What, name, got, want)
				}
			}
		}
	}
}

func TestEveryClaimedMetricIsShown(t *testing.T) {
	middle := faultTrial(2*time.Millisecond, nil).Document()
	medians := map[string]units.Quantity{}
	var stated []claims.Claim
	for _, name := range append(middle.MetricNames(), "read.p50{quiet}") {
		for _, limit := range []string{" < 1s", " >= 1/s", " < 1%", " > 1%", " < 1MB", " < 1"} {
			if claim, err := claims.Parse(name + limit); err == nil {
				stated = append(stated, claim)
				break
			}
		}
		medians[name], _ = middle.Measure(name)
	}
	for _, s := range repeatAndMatrix(t, stated) {
		text, markdown, page := s.text(), exported(t, s, "markdown"), ""
		if s.Page != nil {
			page = stdhtml.UnescapeString(exported(t, s, "html"))
			if !strings.Contains(page, "read: target.nodes=3 p50 2.00 ms; target.nodes=4 p50 2.00 ms") {
				t.Error("the page doesn't overlay the pooled latencies")
			}
		}
		for name, median := range medians {
			if !slices.Contains(strings.Fields(text), name) || !strings.Contains(text, median.String()) {
				t.Errorf("%s: the text lacks %s = %s", s.What, name, median)
			}
			if !strings.Contains(markdown, "| "+escape.Markdown(name)+" |") || !strings.Contains(markdown, escape.Markdown(median.String())) {
				t.Errorf("%s: the Markdown lacks %s = %s", s.What, name, median)
			}
			if s.Page != nil && !strings.Contains(page, fmt.Sprintf(`"%s; target.nodes=3: %s;`, name, median)) {
				t.Errorf("the page doesn't plot %s = %s", name, median)
			}
		}
	}
}

func TestInterruptedRunHasNoFigures(t *testing.T) {
	interrupted := faultTrial(4*time.Millisecond, nil)
	interrupted.Exit = reports.ExitInterrupt
	s := finished(t, Repeat(campaign.Job{Scenario: scenarios.Default()}, 2), faultTrial(time.Millisecond, nil), interrupted)
	if got := s.document().Figures[0]; got.Runs != 1 || got.Metrics["all.p50"].Max > .002 {
		t.Errorf("%+v", got)
	}
}
