package calibration

import (
	"bytes"
	"fmt"
	"io/fs"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/search/series"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Each row of the metrics table has the same value in claims, comparisons, baselines, repeats, matrices, and exports.
func TestEveryMetricEverywhere(t *testing.T) {
	h := runWithEverything(t)
	checks := checker.Judge(t.Context(), h, []string{"linearizable", "durable"}, checker.Limits{})
	addExpiry(h)
	for _, counted := range []bool{false, true} {
		var options reports.Options
		if counted {
			options.Work = &work.Counts{Operations: 100, Values: map[string]float64{}}
		}
		for i, m := range claims.Metrics {
			if m.Counted != counted || m.Unit == claims.Truth {
				continue
			}
			limit := m.Unit.Quantity(1).String()
			if m.Name == "sustained" { // its value is about the stretch that fell behind the limit
				limit = "200/s"
			}
			claim, err := claims.Parse(m.Name + " >= " + limit)
			if err != nil {
				t.Fatal(err)
			}
			options.Claims = append(options.Claims, claim)
			if counted {
				options.Work.Values[m.Name] = float64(i)
			}
		}
		sum := reports.Summarise(h, checks, options)
		sum.Exit = reports.ExitPass
		stored, baseline := storedRuns(t, sum)
		texts := seriesTexts(t, sum)
		for _, format := range []string{"json", "metrics-json", "metrics", "bench", "bench-json", "perfdash"} {
			texts[format] = strings.Join(strings.Fields(file(t, sum, format)), " ")
		}
		comparison := compare.Compare(baseline, stored, compare.UsualTolerance)
		for _, claim := range sum.Claims {
			t.Run(claim.Name(), func(t *testing.T) {
				want := claim.Unit.Quantity(claim.Value)
				checkComparison(t, comparison, claim.Name(), want)
				checkTexts(t, texts, claim.Claim, want)
			})
		}
	}
}

// runWithEverything returns a run with a failover, watches, and what members use.
func runWithEverything(t *testing.T) *history.History {
	h := record(t, parse(t, `version: 1
seed: 1
load: {workload: register, rate: 200/s, warmup: 0s, duration: 14s}
faults: {at: [{t: 3s, do: kill, target: leader, for: 4s}]}
`), nil)
	for i := range h.Statuses {
		status := &h.Statuses[i]
		status.Usage = &history.Usage{
			From: status.At, To: status.At, Memory: 2e8, Heap: 1e8, CPU: time.Millisecond, Written: 1e5,
			Fsyncs: []int64{9, 1}, FsyncTime: 7 * time.Millisecond, Commits: []int64{0, 2}, CommitTime: 3 * time.Millisecond,
		}
	}
	return h
}

// addExpiry adds a lease of one second, whose key is deleted a second late.
func addExpiry(h *history.History) {
	h.Meta.Traits = append(h.Meta.Traits, traits.ExpiringLeases)
	at := h.Meta.LoadStart + time.Second
	for _, op := range []history.Op{
		{Request: history.Request{Kind: history.Grant, TTL: 1}, Result: history.Result{Lease: 7, TTL: 1}},
		{Request: history.Request{Kind: history.Put, Key: "leased", Value: "1", Lease: 7}},
	} {
		op.ID, op.Process, op.Node, op.Result.Outcome = len(h.Ops), 10000, "n1", history.OK
		op.Due, op.Call, op.Return = at, at, at+time.Millisecond
		h.Ops, at = append(h.Ops, op), at+2*time.Millisecond
	}
	deletion := history.WatchResponse{At: at + 2*time.Second, Events: []history.Event{{Delete: true, KV: history.KV{Key: "leased"}}}}
	h.Watches = append(h.Watches, history.Watch{ID: len(h.Watches), Node: "n1", Purpose: "load", Responses: []history.WatchResponse{deletion}})
}

// storedRuns returns enough copies of a run for a comparison, as they are read from a directory and from a baseline.
func storedRuns(t *testing.T, sum *reports.Summary) (stored, baseline []compare.Run) {
	run, err := compare.Load(func(name string) ([]byte, error) {
		if i := slices.IndexFunc(reports.Formats, func(f reports.Format) bool { return f.File == name }); i >= 0 {
			return []byte(file(t, sum, reports.Formats[i].Name)), nil
		}
		return nil, fs.ErrNotExist
	})
	if err != nil {
		t.Fatal(err)
	}
	for run.Document.Seed = range uint64(compare.LeastRuns) {
		stored = append(stored, run)
	}
	var saved bytes.Buffer
	if err := compare.WriteBaseline(&saved, stored); err != nil {
		t.Fatal(err)
	}
	if baseline, err = compare.ReadBaseline(&saved); err != nil {
		t.Fatal(err)
	}
	return stored, baseline
}

// seriesTexts returns the JSON of a repeat and of a matrix that consist of a run.
func seriesTexts(t *testing.T, sum *reports.Summary) map[string]string {
	page := &series.Page{}
	for _, nodes := range []string{"3", "5"} {
		page.Cells = append(page.Cells, scenarios.Cell{Scenario: scenarios.Default(), Settings: map[string]string{"target.nodes": nodes}})
	}
	texts := map[string]string{}
	for name, s := range map[string]*series.Series{
		"repeat": series.Repeat(campaign.Job{Scenario: scenarios.Default()}, 2), "matrix": series.Matrix(page, page.Cells),
	} {
		for job, more := s.Next(); more; job, more = s.Next() {
			if err := s.Record(campaign.Result{Job: job, Summary: sum}); err != nil {
				t.Fatal(err)
			}
		}
		var text strings.Builder
		if err := s.Export(&text, "json", "."); err != nil {
			t.Fatal(err)
		}
		texts[name] = strings.Join(strings.Fields(text.String()), " ")
	}
	return texts
}

// inChartUnits returns milliseconds for seconds, and a percentage for a share.
func inChartUnits(q units.Quantity) float64 {
	switch q.Unit {
	case units.Time:
		return 1000 * q.Value
	case units.Share:
		return 100 * q.Value
	}
	return q.Value
}

func agrees(got, want float64) bool { return math.Abs(got-want) <= .005*want+1e-6 }

func checkComparison(t *testing.T, c *compare.Comparison, name string, want units.Quantity) {
	for limit, verdict := range map[string]claims.Verdict{" < +1%": claims.Met, " > +1%": claims.Missed} {
		claim, err := claims.ParseDifference(name + limit)
		if err != nil {
			t.Fatal(err)
		}
		c.Judge([]claims.Claim{claim})
		if j := c.Claims[len(c.Claims)-1]; j.Verdict != verdict || !agrees(j.From, inChartUnits(want)) || j.To != j.From {
			t.Errorf("%s is %s, from %v to %v (%s); want %s at %s", j.Expr, j.Verdict, j.From, j.To, j.Why, verdict, want)
		}
	}
}

func checkTexts(t *testing.T, texts map[string]string, claim claims.Claim, want units.Quantity) {
	smallerIsBetter := inChartUnits(want)
	if claim.Unit == claims.Rate {
		smallerIsBetter = 1000 / want.Value
	} else if claim.Metric.Higher {
		smallerIsBetter = 100 - smallerIsBetter
	}
	benchLine := `/metric=NAME 1 VALUE`
	if claim.Metric.Counted { // each has a value of its own
		benchLine = fmt.Sprintf(`BenchmarkWork/.* (%.4f) `, want.Value)
	}
	placeholders := strings.NewReplacer("NAME", regexp.QuoteMeta(claim.Name()), "VALUE", `([-+.e0-9]+)`)
	for _, place := range []struct {
		format, pattern string
		want            float64
	}{
		{"json", `"NAME": VALUE`, want.Value},
		{"metrics-json", `"NAME": VALUE`, want.Value},
		{"metrics", `name="NAME"[^}]*} VALUE`, want.Value},
		{"bench", benchLine, want.Value},
		{"bench-json", ` NAME", "unit": "[^"]*", "value": VALUE`, smallerIsBetter},
		{"perfdash", `"Value": VALUE },[^}]*"Metric": "NAME"`, inChartUnits(want)},
		{"repeat", `"NAME": {[^}]*"median": VALUE`, want.Value},
		{"matrix", `"NAME": {[^}]*"median": VALUE`, want.Value},
	} {
		match := regexp.MustCompile(placeholders.Replace(place.pattern)).FindStringSubmatch(texts[place.format])
		if match == nil {
			t.Errorf("%s lacks it", place.format)
		} else if got, err := strconv.ParseFloat(match[1], 64); err != nil || !agrees(got, place.want) {
			t.Errorf("%s has %s, want %v", place.format, match[1], place.want)
		}
	}
}
