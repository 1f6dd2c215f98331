package terminal_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// defaultRun has all the lines and rows of the default scenario.
func defaultRun() *summary.Summary {
	h := example.Run(example.Options{Seed: 42, Faults: true, Nodes: 3})
	h.Meta.Origin, h.Meta.Setup = "started", []string{"snapshot count 1000"}
	h.Meta.Overrides = []string{"--max-wals=0", "--watch-progress-notify-interval=500ms", "--compaction-batch-limit=20"}
	h.Meta.AddedClients, h.Meta.MostClients, h.Meta.Waited, h.Faults[0].HeldBack = 750, 4000, 1, true
	h.Faults[2].Nodes = []history.NodeID{"n2", "n3"}
	for i := range 3 {
		h.Faults = append(h.Faults, fault("pause", "n1", time.Duration(50+3*i)*time.Second, time.Second))
	}
	h.Meta.Planned = len(h.Faults)
	for i := range 5 {
		h.Ops[3200+i].Result = history.Result{Error: fmt.Sprint("error ", i)}
	}
	s := passed(h)
	s.Warnings = nil // the example's clients can't keep up
	return s
}

func fault(name string, node history.NodeID, at, length time.Duration) history.Fault {
	start, end := example.LoadStart+at, example.LoadStart+at+length
	return history.Fault{Name: name, Nodes: []history.NodeID{node}, Start: start, Active: start, Heal: end, End: end, TookEffect: true}
}

func passed(h *history.History) *summary.Summary {
	checks := []checker.Result{{Checker: "linearizable", Verdict: checker.Pass, Porcupine: &verdict.Opinion{Keys: 32, Decided: 32}}, {Checker: "durable", Verdict: checker.Pass}}
	return summary.Summarise(h, checks, summary.Options{
		Report:    "runs/register-chaos/20261122T061500Z-7f3a/report.html",
		Reproduce: summary.Reproduce{Command: "whitewater replay 20261122T061500Z-7f3a"},
	})
}

// crowdedRun has nine members and 200 faults, of which three overlap, and one had no effect.
func crowdedRun() *summary.Summary {
	h := example.Run(example.Options{Seed: 7, Length: 420 * time.Second, Rate: 45, Nodes: 9, Stalls: []example.Stall{{From: 104 * time.Second, To: 105500 * time.Millisecond}}})
	h.Faults = []history.Fault{fault("bandwidth", "n3", 2*time.Second, 200*time.Second), fault("delay", "n4", 5*time.Second, 60*time.Second)}
	for i := range 198 {
		h.Faults = append(h.Faults, fault("pause", h.Meta.Nodes[i%9], time.Duration(9+2*i)*time.Second, time.Second))
	}
	h.Faults[77].TookEffect, h.Meta.Planned = false, len(h.Faults)
	return passed(h)
}

func render(t *testing.T, s *summary.Summary, style terminal.Style) (text string, lines int) {
	t.Helper()
	var out strings.Builder
	if err := terminal.WriteResult(&out, s, style); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(out.String()) {
		if lines++; utf8.RuneCountInString(line)-1 > cmp.Or(style.Width, 120) {
			t.Errorf("too wide for %d columns: %s", style.Width, line)
		}
	}
	return out.String(), lines
}

func TestResultsFitTheScreen(t *testing.T) {
	benchmark := example.Run(example.Options{Seed: 1, Length: 10 * time.Second, Nodes: 3})
	benchmark.Meta.Origin = "started"
	for most, s := range map[int]*summary.Summary{50: defaultRun(), 30: passed(benchmark)} {
		for _, width := range []int{0, 80, 120} {
			if text, lines := render(t, s, terminal.Style{Width: width}); lines > most {
				t.Errorf("%d lines at %d columns, of at most %d:\n%s", lines, width, most, text)
			}
		}
	}
}

func TestCrowdedLayout(t *testing.T) {
	s := crowdedRun()
	for _, width := range []int{80, 120} {
		text, _ := render(t, s, terminal.Style{Width: width})
		golden(t, fmt.Sprintf("crowded-%d.txt", width), text)
		render(t, s, terminal.Style{Width: width, Verbose: true})
	}
}
