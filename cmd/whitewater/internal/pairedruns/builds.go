// Package pairedruns gets the runs for both sides of a comparison: it measures two builds in turn, or loads stored runs.
package pairedruns

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/reporting/ci"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/internal/reporting/metrics"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The sides of a comparison.
const baseSide, newSide = 0, 1

// Builds is the strategy that compares two builds. It runs each seed on both sides, and changes their order each time.
type Builds struct {
	Sides     [2]*scenarios.Scenario // the base comes first
	Title     string                 // of the base
	Pairs     int                    // of runs; 0 = until the comparison is decided
	Budget    time.Duration          // after which no pair begins; 0 = none
	Tolerance float64
	Claims    []claims.Claim
	Skipped   []scenarios.Claim // those of the scenario, whose metrics are compared as if the runs had judged them
	Allow     []string

	Result *compare.Comparison // once it is concluded
	Page   string              // once it is presented; "" = there is none

	began     time.Time
	jobs      []campaign.Job
	summaries []*reports.Summary
	runs      [2][]compare.Run
	last      string           // the directory of the latest new run
	failed    *campaign.Result // the first job that ended the comparison
	profiles  []string
}

// Next implements campaign.Strategy.
func (v *Builds) Next() (campaign.Job, bool) {
	n, least := len(v.jobs), cmp.Or(v.Pairs, compare.LeastRuns)
	if n == 0 {
		v.began = time.Now()
	}
	pair, spent := n/2, v.Budget > 0 && time.Since(v.began) >= v.Budget
	if v.failed != nil || n%2 == 0 && (spent || pair >= least && (pair == v.Pairs || len(v.summaries) < n || v.decided())) {
		return campaign.Job{}, false
	}
	side := (n + pair) % 2
	s := campaign.Nth(v.Sides[side], pair)
	v.jobs = append(v.jobs, campaign.Job{Name: [...]string{"base", "new"}[side], Scenario: s})
	return v.jobs[n], true
}

// decided reports whether the runs so far are enough. It leaves out the profiles, which only the result needs.
func (v *Builds) decided() bool {
	var bare [2][]compare.Run
	for side, runs := range v.runs {
		for _, run := range runs {
			run.Profile = nil
			bare[side] = append(bare[side], run)
		}
	}
	c := v.compare(bare)
	return c.Settled() || len(c.Rows) == 0
}

func (v *Builds) compare(runs [2][]compare.Run) *compare.Comparison {
	c := compare.Compare(runs[baseSide], runs[newSide], v.Tolerance)
	if c.Against = v.Title; v.Pairs == 0 {
		c.Repeated()
	}
	c.Judge(v.Claims)
	return c
}

// Record implements campaign.Strategy. A run that couldn't be carried out ends the comparison.
func (v *Builds) Record(r campaign.Result) error {
	if r.Interrupted {
		return nil
	}
	if exit := r.Exit(); r.Summary == nil || exit == reports.ExitEnvironment || exit == reports.ExitInternal {
		v.failed = cmp.Or(v.failed, &r)
		return nil
	}
	dir, side := filepath.Dir(r.Summary.Report), baseSide
	if r.Name == "new" {
		v.last, side = dir, newSide
	}
	run, err := comparedRun(r.Summary)
	for _, claim := range v.Skipped {
		run.Document.Claims = append(run.Document.Claims, summary.ClaimLine{Expr: claim.Expr})
	}
	v.summaries, v.runs[side] = append(v.summaries, r.Summary), append(v.runs[side], run)
	r.Summary.Variant = fmt.Sprintf("build=%s,seed=%d", r.Name, r.Scenario.Seed)
	return err
}

// comparedRun returns a run as compare would read it from its directory. It has no settings, because the sides only differ in their builds.
func comparedRun(s *reports.Summary) (compare.Run, error) {
	run, err := compare.Load(func(name string) ([]byte, error) {
		i := slices.IndexFunc(reports.Formats, func(f reports.Format) bool { return f.File == name })
		if i < 0 {
			return nil, fs.ErrNotExist
		}
		var data bytes.Buffer
		err := reports.Formats[i].Write(&data, s)
		return data.Bytes(), err
	})
	run.Profile = s.Profile
	return run, err
}

// Conclude implements campaign.Strategy. After a signal, there is no Result.
func (v *Builds) Conclude(signal int) (campaign.Outcome, error) {
	switch r := v.failed; {
	case signal != 0:
		return campaign.Outcome{Exit: signal}, nil
	case r != nil:
		err := fmt.Errorf("the %s run with seed %d: %s", r.Name, r.Scenario.Seed, r.Reason())
		return campaign.Outcome{}, &campaign.Error{Exit: r.Exit(), Err: err}
	}
	v.Result = v.compare(v.runs)
	v.Result.Allow(v.Allow)
	return campaign.Outcome{Exit: v.Result.Exit}, nil
}

// Present stores the Result, and returns it in all forms. See compare.Comparison.Text for the parameters.
func (v *Builds) Present(verbose bool, width int) campaign.Outcome {
	o := campaign.Outcome{Exit: v.Result.Exit, Problem: v.store(), Text: "\n" + v.Result.Text(verbose, width)}
	if v.Page != "" {
		o.Text += "  report   " + v.Page + "\n"
	}
	if v.profiles != nil && (verbose || len(v.Result.Explanations) > 0) {
		o.Text += profileHint(v.profiles[0], v.profiles[1])
	}
	o.Markdown, o.Document = v.written(compare.WriteMarkdown), json.RawMessage(v.written(compare.WriteJSON))
	return o
}

// store writes the page of the comparison and the average profiles into the directory of the last run.
func (v *Builds) store() (err error) {
	if v.last == "" || !isRun(v.last) {
		return nil
	}
	v.Page = filepath.Join(v.last, "comparison.html")
	var page bytes.Buffer
	if err = html.WriteComparison(&page, v.Result); err == nil {
		err = campaign.Save(v.Page, page.Bytes())
	}
	if base, other := v.Result.Profiles(); base != nil {
		v.profiles = []string{filepath.Join(v.last, "base.pprof"), filepath.Join(v.last, "new.pprof")}
		err = errors.Join(err, os.WriteFile(v.profiles[0], base, 0o644), os.WriteFile(v.profiles[1], other, 0o644))
	}
	return failure.Environment(err)
}

func (v *Builds) written(write func(io.Writer, *compare.Comparison) error) string {
	var b strings.Builder
	_ = write(&b, v.Result) // a builder takes everything
	return b.String()
}

// Export writes the concluded comparison in a format of the flags that ask for files.
func (v *Builds) Export(w io.Writer, format, _ string) error {
	switch format {
	case "metrics":
		return metrics.WriteSeries(w, v.summaries...)
	case "bench":
		return v.writeBench(w)
	}
	return map[string]func(io.Writer, *compare.Comparison) error{
		"junit": compare.WriteJUnit, "json": compare.WriteJSON, "markdown": compare.WriteMarkdown, "html": html.WriteComparison,
	}[format](w, v.Result)
}

// writeBench writes both sides, so that benchstat -col build compares them.
func (v *Builds) writeBench(w io.Writer) error {
	for _, side := range []string{"base", "new"} {
		runs := slices.DeleteFunc(slices.Clone(v.summaries), func(s *reports.Summary) bool { return !strings.HasPrefix(s.Variant, "build="+side) })
		if _, err := fmt.Fprintf(w, "build: %s\n", side); err != nil {
			return err
		}
		if err := ci.WriteBench(w, runs...); err != nil {
			return err
		}
	}
	return nil
}
