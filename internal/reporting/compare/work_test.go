package compare_test

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// countedRuns gives each run an ID of its own.
var countedRuns atomic.Int64

// counted returns runs whose instructions differ by up to 10 % with the seed, and whose function put takes some more.
func counted(from uint64, more float64, change ...func(*summary.Document)) (all []compare.Run) {
	for seed := from; seed < from+6; seed++ {
		usual, extra := 100_000+2000*float64(seed%6), more*(1+float64(seed%2)/20)
		p := &work.Profile{}
		serve := p.Frame(work.Frame{Function: "main.serve", Shape: 1})
		p.At([]int32{serve}, work.Leader)[work.Instructions] = usual
		p.At([]int32{p.Frame(work.Frame{Function: "example.com/<b>.put", Shape: uint32(1 + more)}), serve}, work.Leader)[work.Instructions] = 1000 + extra
		d := summary.Document{
			Schema: summary.VerdictSchema, Run: fmt.Sprint(seed, more, countedRuns.Add(1)), Scenario: "bench-puts", Seed: seed, Env: map[string]string{"cpu": fmt.Sprint(more)},
			Work: &work.Counts{Go: "go1.26.8", Operations: 3000, Values: map[string]float64{
				"work.instructions": usual + 1000 + extra, "work.leader.instructions": 30_000 + extra, "work.syncs": 0, "work.sent": 1200,
			}},
		}
		for _, f := range change {
			f(&d)
		}
		all = append(all, compare.Run{Document: d, Profile: p})
	}
	return all
}

func TestCountedWork(t *testing.T) {
	base := counted(1, 0)
	syncs := func(n float64) func(*summary.Document) {
		return func(d *summary.Document) { d.Work.Values["work.syncs"] = n }
	}
	for name, c := range map[string]struct {
		other     []compare.Run
		tolerance float64
		exit      int
		reason    string
	}{
		"equal":                       {counted(1, 0), compare.UsualTolerance, 0, "no kind of work has grown"},
		"2 % on another machine":      {counted(1, 2000), compare.UsualTolerance, 3, "worse: work.instructions +1.9 %, most of all in <b>.put"},
		"within the user's tolerance": {counted(1, 2000), .1, 0, "no kind of work has grown"},
		"only the leader":             {counted(1, 600), compare.UsualTolerance, 3, "worse: work.leader.instructions +2."},
		"other seeds":                 {counted(11, 2000, func(d *summary.Document) { delete(d.Work.Values, "work.leader.instructions") }), compare.UsualTolerance, 4, "undecided: work.instructions may"},
		"one seed, six times":         {slices.Repeat(counted(1, 0)[:1], 6), compare.UsualTolerance, 4, "needs 6 runs with different seeds"},
		"a store that is used again":  {slices.Concat(counted(1, 0), counted(1, 2000)), compare.UsualTolerance, 3, "worse: work.instructions"},
		"the first sync":              {counted(1, 0, syncs(1)), compare.UsualTolerance, 3, "worse: work.syncs"},
		"a sync in the background":    {counted(1, 0, syncs(.001)), compare.UsualTolerance, 0, "no kind of work has grown"},
		"another Go":                  {counted(1, 2000, func(d *summary.Document) { d.Work.Go = "go1.27.3" }), compare.UsualTolerance, 4, "Go releases: go1.26.8 vs. go1.27.3"},
		"real time":                   {quick(1, 6, 1), compare.UsualTolerance, 4, "nothing was measured on both sides"},
	} {
		got := compare.Compare(base, c.other, c.tolerance)
		if got.Exit != c.exit || !strings.Contains(got.Reason, c.reason) {
			t.Errorf("%s: exit %d: %s", name, got.Exit, got.Reason)
		}
		for _, write := range []func(io.Writer, *compare.Comparison) error{writeText, compare.WriteJSON, compare.WriteJUnit, compare.WriteMarkdown, html.WriteComparison} {
			var b strings.Builder
			if err := write(&b, got); err != nil || strings.Contains(b.String(), "NaN %") || strings.Contains(b.String(), "used different machines") {
				t.Errorf("%s: %v\n%s", name, err, b.String())
			}
		}
	}
}

// A baseline keeps enough to name the function, and each format shows it.
func TestCountedBaseline(t *testing.T) {
	var file bytes.Buffer
	if err := compare.WriteBaseline(&file, counted(1, 0)); err != nil {
		t.Fatal(err)
	}
	if _, err := compare.ReadBaseline(strings.NewReader(strings.Replace(file.String(), `"profile":"H4s`, `"profile":"AAA`, 1))); err == nil {
		t.Error("a damaged profile was accepted")
	}
	base, err := compare.ReadBaseline(&file)
	if err != nil {
		t.Fatal(err)
	}
	c := compare.Compare(base, counted(1, 4000), compare.UsualTolerance)
	var text, markdown, junit, page strings.Builder
	writeText(&text, c)
	compare.WriteMarkdown(&markdown, c)
	compare.WriteJUnit(&junit, c)
	html.WriteComparison(&page, c)
	golden(t, "work.txt", text.String())
	for want, in := range map[string]string{"its code has changed": markdown.String(), "100 % in &lt;b&gt;.put": junit.String(), `<svg class="blamed"`: page.String()} {
		if !strings.Contains(in, want) || strings.Contains(in, "<b>.put") {
			t.Errorf("want %q in\n%s", want, in)
		}
	}
}

func TestClaimsAboutWork(t *testing.T) {
	for expr, want := range map[string]claims.Verdict{
		"work.instructions < +5%": claims.Met, "work.leader.instructions < +5%": claims.Missed, "work.instructions < +1.93%": claims.Inconclusive,
		"work.syncs <= 0%": claims.Met, "work.memory < +5%": claims.Inconclusive, "write.p99 < +5%": claims.Inconclusive,
	} {
		claim, err := claims.ParseDifference(expr)
		if err != nil {
			t.Fatal(err)
		}
		c := compare.Compare(counted(1, 0), counted(1, 2000), compare.UsualTolerance)
		if c.Judge([]claims.Claim{claim}); c.Claims[0].Verdict != want {
			t.Errorf("%s: got %+v", expr, c.Claims[0])
		}
	}
}

func TestSpellingOutTheToleranceOfWork(t *testing.T) {
	base := counted(1, 0, func(d *summary.Document) { d.Work.Values["work.syncs"] = 1 })
	other := counted(1, 0, func(d *summary.Document) { d.Work.Values["work.syncs"] = 1.025 })
	for tolerance, exit := range map[float64]int{compare.UsualTolerance: 0, .01: 0, .02: 0, .005: 3} {
		if c := compare.Compare(base, other, tolerance); c.Exit != exit {
			t.Errorf("tolerance %v: exit code %d, %s", tolerance, c.Exit, c.Reason)
		}
	}
}
