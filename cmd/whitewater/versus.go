package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/ci"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/compare"
	"github.com/whitewater-kv/whitewater/reports/html"
	"github.com/whitewater-kv/whitewater/reports/metrics"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The sides of a comparison.
const baseSide, newSide = 0, 1

// versus is the strategy that compares two builds. It runs each seed on both sides, and changes their order each time.
type versus struct {
	sides       [2]*scenarios.Scenario
	title       string        // of the base
	least, most int           // pairs of runs; a most of 0 = as many as the budget allows
	budget      time.Duration // after which no pair begins; 0 = none
	began       time.Time
	tolerance   float64
	claims      []claims.Claim
	allow       []string

	jobs      []campaign.Job
	summaries []*reports.Summary
	runs      [2][]compare.Run
	last      string           // the directory of the latest new run
	failed    *campaign.Result // the first job that ended the comparison
	result    *compare.Comparison
	page      string
	profiles  []string
}

// limit sets when the comparison ends.
func (v *versus) limit(cmd *cobra.Command, times int, counted bool) error {
	switch {
	case cmd.Flags().Changed("repeat"):
		v.least, v.most = times, times
		return checkRepeat(times)
	case v.budget > 0:
	case counted:
		v.budget = countedBudget
	default:
		v.budget = timedBudget
	}
	return nil
}

// Next implements campaign.Strategy.
func (v *versus) Next() (campaign.Job, bool) {
	n := len(v.jobs)
	pair, spent := n/2, v.budget > 0 && time.Since(v.began) >= v.budget
	if v.failed != nil || n%2 == 0 && (spent || pair >= v.least && (pair == v.most || len(v.summaries) < n || v.decided())) {
		return campaign.Job{}, false
	}
	side := (n + pair) % 2
	s := campaign.Nth(v.sides[side], pair)
	v.jobs = append(v.jobs, campaign.Job{Name: [...]string{"base", "new"}[side], Scenario: s})
	return v.jobs[n], true
}

// decided reports whether the runs so far are enough. It leaves out the profiles, which only the result needs.
func (v *versus) decided() bool {
	var bare [2][]compare.Run
	for side, runs := range v.runs {
		for _, run := range runs {
			run.Profile = nil
			bare[side] = append(bare[side], run)
		}
	}
	c := compare.Compare(bare[baseSide], bare[newSide], v.tolerance)
	c.Judge(v.claims)
	return c.Exit != reports.ExitUnknown || len(c.Rows) == 0
}

// Record implements campaign.Strategy. A run that couldn't be carried out ends the comparison.
func (v *versus) Record(r campaign.Result) error {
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

// Conclude implements campaign.Strategy.
func (v *versus) Conclude(signal int) (campaign.Outcome, error) {
	switch r := v.failed; {
	case signal != 0:
		return campaign.Outcome{}, exit(signal)
	case r != nil:
		return campaign.Outcome{}, &ended{r.Exit(), fmt.Errorf("the %s run with seed %d: %s", r.Name, r.Scenario.Seed, r.Reason())}
	}
	v.result = compare.Compare(v.runs[baseSide], v.runs[newSide], v.tolerance)
	v.result.Against = v.title
	v.result.Judge(v.claims)
	v.result.Allow(v.allow)
	return campaign.Outcome{Exit: v.result.Exit}, nil
}

// store writes the page of the comparison and the average profiles into the directory of the last run.
func (v *versus) store() (err error) {
	if v.last == "" || !isRun(v.last) {
		return nil
	}
	v.page = filepath.Join(v.last, "comparison.html")
	err = writeFile(v.page, func(w io.Writer) error { return html.WriteComparison(w, v.result) })
	if base, other := v.result.Profiles(); base != nil {
		v.profiles = []string{filepath.Join(v.last, "base.pprof"), filepath.Join(v.last, "new.pprof")}
		err = errors.Join(err, os.WriteFile(v.profiles[0], base, 0o644), os.WriteFile(v.profiles[1], other, 0o644))
	}
	if err != nil {
		return environment(err)
	}
	return nil
}

func (v *versus) text() string {
	text := "\n" + v.written(compare.WriteText)
	if v.page != "" {
		text += "  report   " + v.page + "\n"
	}
	if v.profiles != nil {
		text += profileHint(v.profiles[0], v.profiles[1])
	}
	return text
}

func (v *versus) written(write func(io.Writer, *compare.Comparison) error) string {
	var b strings.Builder
	_ = write(&b, v.result) // a builder takes everything
	return b.String()
}

// Runs implements several. Only the comparison is annotated, because a violation of the base isn't the change's fault.
func (v *versus) Runs() []*reports.Summary {
	return []*reports.Summary{verdictAlone("bench", v.result.Exit, v.result.Reason)}
}

// Export implements several.
func (v *versus) Export(w io.Writer, format, _ string) error {
	switch format {
	case "metrics":
		return metrics.WriteSeries(w, v.summaries...)
	case "bench":
		return v.writeBench(w)
	}
	return map[string]func(io.Writer, *compare.Comparison) error{
		"junit": compare.WriteJUnit, "json": compare.WriteJSON, "markdown": compare.WriteMarkdown, "html": html.WriteComparison,
	}[format](w, v.result)
}

// writeBench writes both sides, so that benchstat -col build compares them.
func (v *versus) writeBench(w io.Writer) error {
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
