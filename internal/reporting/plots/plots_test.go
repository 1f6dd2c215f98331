package plots_test

import (
	"encoding/xml"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/reporting/plots"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// A plot is well-formed, loads nothing, has a band for each fault, and no coordinate outside or that is no number.
func TestPlots(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Faults: true})
	h.Faults[1].Name = `<&">`
	s := summary.Summarise(h, example.Violated(h), summary.Options{})
	empty := summary.Summarise(&history.History{}, nil, summary.Options{})
	closed := example.Run(example.Options{Seed: 1, Length: 2 * time.Second, Closed: true})
	for name, svg := range map[string]string{
		"rate": plots.Rate(s), "raw": plots.Raw(s), "quantiles": plots.Quantiles(s), "timeline": plots.Timeline(s, s.Counterexamples[0]),
		"empty rate": plots.Rate(empty), "empty raw": plots.Raw(empty), "empty quantiles": plots.Quantiles(empty),
		"closed": plots.Rate(summary.Summarise(closed, nil, summary.Options{})),
	} {
		if err := xml.Unmarshal([]byte(svg), new(struct{})); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		for _, bad := range []string{"NaN", "Inf", "<script", "href", "style=", "%!"} {
			if strings.Contains(svg, bad) {
				t.Errorf("%s has %q", name, bad)
			}
		}
		if strings.HasPrefix(name, "empty") || name == "closed" || name == "timeline" {
			continue
		}
		if n := strings.Count(svg, `fill-opacity=".45"`); n != 3 {
			t.Errorf("%s has %d bands, there were 3 faults", name, n)
		}
	}
}

// The heat map has every operation that was answered or given up in one cell, and the columns are as wide as asked for.
func TestHeat(t *testing.T) {
	r := latency.Measure(example.Run(example.Options{Seed: 1, Faults: true}))
	for step, columns := range map[int]int{1: 60, 9: 7, 60: 1} {
		var sum int64
		for _, c := range plots.Heat(r, latency.Due, step) {
			sum += c.Count
			if c.Column >= columns || c.Share <= 0 || c.Share > 1 || c.Low >= c.High {
				t.Errorf("%d columns: %+v", columns, c)
			}
		}
		if want := r.Count(latency.Filter{Outcomes: latency.Waited}); sum != want {
			t.Errorf("%d columns: %d operations, want %d", columns, sum, want)
		}
	}
}

func TestPerSecond(t *testing.T) {
	r := latency.Measure(example.Run(example.Options{Seed: 1, Faults: true}))
	lines := plots.PerSecond(r, latency.Due, .5, 1)
	p50, top := lines[0], lines[1]
	for i := range p50 {
		if !math.IsNaN(p50[i]) && (p50[i] > top[i] || p50[i] <= 0) {
			t.Errorf("second %d: p50 %v, max %v", i, p50[i], top[i])
		}
	}
	if !(top[20] > 2) || top[10] > .1 {
		t.Errorf("the stall at 20 s is not seen: %v, before it %v", top[20], top[10])
	}
}

func TestOffered(t *testing.T) {
	r := latency.Measure(example.Run(example.Options{Seed: 1, Length: 5 * time.Second}))
	if got := fmt.Sprint(plots.Offered(r)); got != "[400 400 400 400 400]" {
		t.Errorf("offered %s", got)
	}
}

func summariseText(t *testing.T, text string) *summary.Summary {
	t.Helper()
	h, err := history.ParseHistory(text)
	if err != nil {
		t.Fatal(err)
	}
	return summary.Summarise(h, nil, summary.Options{})
}

// The last second of a load may be a short one, and so may its only one.
func TestAPartialSecondIsNoOutage(t *testing.T) {
	for _, length := range []time.Duration{5010 * time.Millisecond, 5600 * time.Millisecond, 400 * time.Millisecond} {
		h := example.Run(example.Options{Seed: 1, Length: 6 * time.Second})
		h.Meta.LoadEnd = h.Meta.LoadStart + length
		h.Ops = slices.DeleteFunc(h.Ops, func(op history.Op) bool { return op.Due >= h.Meta.LoadEnd })
		chart := plots.ThroughputOf(summary.Summarise(h, nil, summary.Options{}))
		if slices.Min(chart.OK) < 380 || slices.Max(chart.OK) > 420 || chart.Edges[len(chart.OK)] != length.Seconds() {
			t.Errorf("a steady load of %v has the rates %v between %v", length, chart.OK, chart.Edges)
		}
	}
}

func TestThreeOperationsAreDrawnWhereTheyEnded(t *testing.T) {
	s := summariseText(t, `meta nodes=(n1) load-start=1ns load-end=3s
p0 n1 [600ms 610ms] put x 1 -> ok
p0 n1 [1200ms 1210ms] put x 2 -> fail refused
p0 n1 [2700ms 2710ms] put x 3 -> ok
`)
	chart := plots.ThroughputOf(s)
	var got []string
	for i, rate := range chart.OK {
		if rate > 0 {
			got = append(got, fmt.Sprintf("%.0f at %.1f s", rate*(chart.Edges[i+1]-chart.Edges[i]), chart.Edges[i]))
		}
	}
	if want := []string{"1 at 0.6 s", "1 at 2.7 s"}; !slices.Equal(got, want) {
		t.Errorf("the successes are %q, want %q", got, want)
	}
}

func TestAxisLabelsDiffer(t *testing.T) {
	svg := plots.Rate(summariseText(t, "meta nodes=(n1) load-start=1ns load-end=300s\np0 n1 [1s 2s] put x 1 -> ok\n"))
	for _, label := range []string{">0<", ">0.5<", ">1<"} {
		if strings.Count(svg, label) != 1 {
			t.Errorf("%s isn't there once:\n%s", label, svg)
		}
	}
}

func TestATimeoutIsALowerBound(t *testing.T) {
	s := summariseText(t, `meta nodes=(n1) load-start=1ns load-end=2s
p0 n1 [100ms 110ms] put x 1 -> ok
p0 n1 [200ms 210ms] put x 2 -> ok
p1 n1 [300ms 5300ms] put x 3 -> unknown deadline exceeded
p0 n1 [1100ms 1110ms] put x 4 -> ok
`)
	lines := plots.PercentileLines(s.Latency, latency.Due, .5, .99)
	if got, want := fmt.Sprintf("%.2f", lines), "[{[0.01 0.01] [NaN NaN]} {[NaN 0.01] [5.00 NaN]}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestWindow(t *testing.T) {
	ops := []history.Op{{Process: 2, Call: 5, Return: 9}, {Process: 1, Call: 3, Return: 4}, {Process: 2, Call: 10, Return: 12}}
	if from, to := plots.Window(ops); from != 3 || to != 12 {
		t.Errorf("%v to %v", from, to)
	}
	if got := fmt.Sprint(plots.Processes(ops)); got != "[2 1]" {
		t.Errorf("%s", got)
	}
}
