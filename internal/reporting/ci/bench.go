package ci

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// WriteBench writes runs in the Go benchmark format (golang.org/design/14313-benchmark-format), which benchstat reads:
// a line for each run, operation and phase, or for each role if the run has counted work, and one for each metric. Repeated runs are repeated lines, and
// the settings of a matrix's cell are part of its name.
func WriteBench(w io.Writer, runs ...*summary.Summary) error {
	var b strings.Builder
	b.WriteString("Unit ok-ops/s better=higher assume=nothing\nUnit violations better=lower assume=exact\nUnit ok-ratio better=higher\n")
	for _, s := range runs {
		for _, gap := range s.Untested() {
			b.WriteString("# untested: " + escape.Terminal(gap) + "\n") // readers of the format ignore such a line
		}
		if s.Work != nil {
			b.WriteString(workLines(s))
			continue
		}
		violations := 0
		for _, r := range s.Checks {
			if r.Verdict == checker.Fail {
				violations++
			}
		}
		for _, op := range s.Latency.Ops {
			for _, phase := range []string{latency.Quiet, latency.Faulty, latency.Recovery} {
				h := s.Latency.Latency(op, phase, latency.Due)
				if h.Count() == 0 {
					continue
				}
				fmt.Fprintf(&b, "BenchmarkWhitewater/%s/op=%s/phase=%s %d %d p50-ns %d p99-ns %.1f ok-ops/s %d violations %d mean-ns\n",
					runName(s), op, phase, h.Count(), h.Quantile(.5).Nanoseconds(), h.Quantile(.99).Nanoseconds(),
					s.Latency.Rate(op, phase), violations, h.Mean().Nanoseconds())
			}
		}
	}
	for _, s := range runs {
		b.WriteString(metricLines(s))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// metricLines returns a line for each figure. Counted work has lines of its own.
func metricLines(s *summary.Summary) string {
	var b strings.Builder
	for _, f := range figuresOf(s) {
		unit := map[units.Unit]string{units.Time: "sec", units.PerSecond: "ok-ops/s", units.Share: "error-ratio", units.Bytes: "B", units.Number: "count"}[f.Quantity.Unit]
		if f.Quantity.Unit == units.Share && f.Metric.Higher {
			unit = "ok-ratio"
		}
		if !f.Metric.Counted {
			fmt.Fprintf(&b, "BenchmarkMetric/%s/metric=%s 1 %g %s\n", runName(s), f.Name(), f.Value, unit)
		}
	}
	return b.String()
}

// scenarioName names what a run has measured. Reads with a weaker consistency are a different benchmark.
func scenarioName(s *summary.Summary) string {
	if level := consistencyOf(s); level != "" && !strings.Contains(s.Variant, "consistency=") {
		return benchName(s.Meta.Scenario) + "/consistency=" + benchName(level)
	}
	return benchName(s.Meta.Scenario)
}

// consistencyOf names the consistency level of a run whose reads may be stale, and is "" for any other.
func consistencyOf(s *summary.Summary) string {
	if s.Meta.Consistency != "s" {
		return ""
	}
	return cmp.Or(s.Meta.Level, s.Meta.Consistency)
}

// runName names a run's scenario and the settings of its variant: "scenario=calm/target.nodes=3". Runs that only differ in their seeds
// are repetitions, and the two builds of a comparison have a line of configuration.
func runName(s *summary.Summary) string {
	name, kept := "scenario="+scenarioName(s), false
	for part := range strings.SplitSeq(s.Variant, ",") {
		key, value, isSetting := strings.Cut(part, "=")
		if isSetting {
			kept = key != "seed" && key != "build"
		}
		switch {
		case kept && isSetting:
			name += "/" + benchName(key) + "=" + benchName(value)
		case kept && part != "": // the value is a list
			name += "," + benchName(part)
		}
	}
	return name
}

// benchName makes a name part: no spaces, no slashes.
func benchName(name string) string {
	if name == "" {
		return "none"
	}
	return strings.Map(func(r rune) rune {
		if r <= ' ' || r == '/' || r == '=' || r == 0x7f {
			return '-'
		}
		return r
	}, name)
}
