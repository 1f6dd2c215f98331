package compare

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"golang.org/x/perf/benchmath"

	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// LeastRuns is how many runs each side must have. With fewer, the rank test can hardly find anything: of four against
// four, even the most extreme order comes by chance in 3 of 100 cases, and is undone by a single run out of place.
const LeastRuns = 6

// The test's level, and the size of the bootstrap.
const (
	alpha      = .05
	resamples  = 1000
	confidence = .95
)

// UsualTolerance stands for 5 % in rates and latencies, and for the tolerance that each kind of counted work has.
const UsualTolerance = -1

// Comparison is what the comparison of two sets of runs came to.
type Comparison struct {
	Base, New []Run
	Rows      []Row
	Claims    []Judged // on the difference; they decide, if there are any
	Warnings  []string
	Tolerance float64
	Exit      int // ExitPass, ExitClaim on a regression or a claim missed, ExitUnknown if that cannot be said
	Reason    string
	Against   string // names the base; "" = its runs do
	// Explanations say where counted work has changed, the most important first.
	Explanations []Explanation

	usual    bool     // see UsualTolerance
	releases string   // how those of Go differ, for counted work; "" = they don't
	machines string   // how those of the two sides differ; "" = they don't
	allowed  []string // see Allow
	excused  bool     // it only passes because of that
}

// Row compares one metric.
type Row struct {
	Metric   string // "read p99"
	Unit     string // "ms", "/s", "bytes", "runs", "count"
	Higher   bool   // more is better
	Base     []float64
	New      []float64
	From, To float64 // medians, or means for counted work
	Change   float64 // of the median, as a share: .12 is 12 % more
	Lo, Hi   float64 // the change's 95 % interval
	P        float64 // Mann-Whitney; NaN for counted work
	Verdict  string  // "same", "better", "worse", "undecided", "too few runs"
	// OfMembers marks what members use. It is shown, but only a claim about it decides a comparison.
	OfMembers bool
	Tolerance float64 // only of counted work

	counted *work.Metric // nil = it isn't work
	outcome string       // for a bad outcome: its name, and how many runs of each side have it
	doubt   string       // why it is undecided although the figures are clear
}

// Compare compares new runs with base runs. A metric is worse only if the rank test says that the sets differ, and the
// whole interval of the change lies beyond the tolerance: a difference may be sure, and still too small to matter. It is
// the same only if the interval ends before the tolerance does; otherwise the runs cannot say.
//
// Runs that have counted work are only compared by that, with the interval of Student's t.
func Compare(base, other []Run, tolerance float64) *Comparison {
	c := &Comparison{Base: base, New: other, Tolerance: tolerance, usual: tolerance == UsualTolerance, Warnings: warnings(base, other)}
	if c.Counted() {
		if c.releases = otherReleases(base, other); c.usual {
			c.Tolerance = work.Kinds[work.Instructions].Tolerance
		}
		c.Warnings = append(c.Warnings, c.workWarnings()...)
		c.compareWork()
	} else {
		if c.machines = otherMachines(base, other); c.usual {
			c.Tolerance = .05
		}
		c.Warnings = append(c.Warnings, timeWarnings(base, other)...)
		c.compareTimes()
	}
	for _, r := range c.Rows {
		if r.counted != nil && (r.Verdict == "worse" || r.Verdict == "better" || r.doubt != "") {
			c.explain(r)
		}
	}
	c.compareOutcomes()
	c.conclude()
	return c
}

func (c *Comparison) compareTimes() {
	for _, m := range metricsOf(c.Base, c.New) {
		row := Row{Metric: m.name, Unit: m.unit, Higher: m.higher, Base: m.values(c.Base), New: m.values(c.New), OfMembers: m.ofMembers}
		if len(row.Base) == 0 || len(row.New) == 0 {
			if !m.ofMembers {
				c.Warnings = append(c.Warnings, fmt.Sprintf("%s was measured on one side only", m.name))
			}
			continue
		}
		row.compare(c.Tolerance)
		c.question(&row, m)
		c.Rows = append(c.Rows, row)
	}
}

func (r *Row) compare(tolerance float64) {
	r.From, r.To = median(r.Base), median(r.New)
	r.Change = r.To/r.From - 1
	result := benchmath.AssumeNothing.Compare(sample(r.Base), sample(r.New))
	r.P = result.P
	r.Lo, r.Hi = interval(r.Base, r.New)
	if r.Verdict = r.shows(tolerance); min(len(r.Base), len(r.New)) < LeastRuns {
		r.Verdict = "too few runs"
	}
}

// shows returns the verdict of a row's test and interval.
func (r *Row) shows(tolerance float64) string {
	worse, better, within := r.Lo > tolerance, r.Hi < -tolerance, r.Hi <= tolerance
	if r.Higher {
		worse, better, within = better, worse, r.Lo >= -tolerance
	}
	switch {
	case r.P < alpha && worse:
		return "worse"
	case r.P < alpha && better:
		return "better"
	case within:
		return "same"
	}
	return "undecided"
}

// question leaves a row about speed undecided if the machine may be the reason for its verdict.
func (c *Comparison) question(r *Row, m metric) {
	if r.Unit == "bytes" || r.Verdict == "too few runs" {
		return
	}
	if r.Verdict == "undecided" {
		r.doubt = c.machines
		return
	}
	slower := r.Verdict == "worse"
	r.doubt = c.doubt(slower, func(base, other []Run) bool {
		part := Row{Higher: r.Higher, Base: m.values(base), New: m.values(other)}
		if len(part.Base) == 0 || len(part.New) == 0 {
			return false
		}
		part.compare(c.Tolerance)
		verdict := part.shows(c.Tolerance)
		return verdict != "undecided" && (verdict == "worse") == slower
	})
	if r.doubt != "" {
		r.Verdict = "undecided"
	}
}

func sample(values []float64) *benchmath.Sample {
	return benchmath.NewSample(slices.Clone(values), &benchmath.Thresholds{CompareAlpha: alpha})
}

// interval is the bootstrap interval of the ratio of the medians, less one. The same figures always get the same interval, in any order, and
// whether a row or a claim asks for it.
func interval(base, other []float64) (lo, hi float64) {
	base, other = slices.Sorted(slices.Values(base)), slices.Sorted(slices.Values(other))
	rng := seed.Seed(len(base)).Stream("compare", len(other))
	draws := make([]float64, resamples)
	a, b := make([]float64, len(base)), make([]float64, len(other))
	for i := range draws {
		for j := range a {
			a[j] = base[rng.IntN(len(base))]
		}
		for j := range b {
			b[j] = other[rng.IntN(len(other))]
		}
		draws[i] = median(b)/median(a) - 1
	}
	slices.Sort(draws)
	tail := int((1 - confidence) / 2 * resamples)
	return draws[tail], draws[resamples-1-tail]
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	n := len(sorted)
	if n%2 == 1 {
		return sorted[n/2]
	}
	return (sorted[n/2-1] + sorted[n/2]) / 2
}

func (c *Comparison) conclude() {
	worse, undecided := c.named("worse"), c.named("undecided")
	defer c.concludeOutcomes()
	if len(c.Claims) > 0 && !c.broken() {
		c.concludeClaims()
		return
	}
	doubted := slices.IndexFunc(c.Rows, func(r Row) bool { return r.doubt != "" && !r.OfMembers })
	switch {
	case len(worse) > 0:
		c.Exit, c.Reason = summary.ExitClaim, c.blame(worse)
	case len(c.Base) < LeastRuns || len(c.New) < LeastRuns:
		c.Exit = summary.ExitUnknown
		c.Reason = fmt.Sprintf("each side needs %d runs, and there are %d and %d", LeastRuns, len(c.Base), len(c.New))
	case len(c.Rows) == 0:
		c.Exit, c.Reason = summary.ExitUnknown, "nothing was measured on both sides"
	case c.Counted():
		c.concludeWork(undecided)
	case doubted >= 0:
		c.Exit = summary.ExitUnknown
		c.Reason = fmt.Sprintf("undecided: %s, so the figures may say more about the machine than about the code", c.Rows[doubted].doubt)
	case len(undecided) > 0:
		c.Exit = summary.ExitUnknown
		c.Reason = fmt.Sprintf("undecided: %s may be worse by more than %.3g %%, or not: more runs would narrow the intervals", list(undecided), 100*c.Tolerance)
	default:
		c.Exit, c.Reason = summary.ExitPass, fmt.Sprintf("no metric is worse by more than %.3g %%", 100*c.Tolerance)
		if i := slices.IndexFunc(c.Rows, func(r Row) bool { return r.Verdict == "worse" }); i >= 0 {
			c.Reason = fmt.Sprintf("no rate or latency is worse by more than %.3g %%; what members use only counts with a claim, such as '%s < +10%%'",
				100*c.Tolerance, c.Rows[i].Metric)
		}
	}
}

// Allow lets the comparison pass with some outcomes: "unknown", or "claim" for a regression or a missed claim. A new bad outcome never passes.
// It is called last.
func (c *Comparison) Allow(outcomes []string) {
	c.allowed = outcomes
	if c.broken() {
		return
	}
	was := c.Exit
	if c.Exit == summary.ExitClaim && slices.Contains(outcomes, "claim") {
		c.Exit = summary.ExitPass
		if open := c.open(); open != "" {
			c.Exit, c.Reason = summary.ExitUnknown, c.Reason+"; undecided: "+open
		}
	}
	if c.Exit == summary.ExitUnknown && slices.Contains(outcomes, "unknown") {
		c.Exit = summary.ExitPass
	}
	if c.excused = c.Exit == summary.ExitPass && was != summary.ExitPass; c.excused {
		c.Reason = "passes only because of --allow: " + c.Reason
	}
}

// open lists the claims, or else the metrics, that are neither good nor bad.
func (c *Comparison) open() string {
	if len(c.Claims) == 0 {
		return list(slices.Concat(c.named("undecided"), c.named("too few runs")))
	}
	open := c.outcomes("undecided")
	for _, j := range c.Claims {
		if j.Verdict == claims.Inconclusive {
			open = append(open, j.Expr)
		}
	}
	return list(open)
}

// named are the metrics with a verdict, of those that decide.
func (c *Comparison) named(verdict string) (names []string) {
	for _, r := range c.Rows {
		if r.Verdict == verdict && !r.OfMembers {
			names = append(names, r.Metric)
		}
	}
	return names
}

func list(names []string) string { return strings.Join(names, ", ") }

// Word is the comparison's verdict in capitals.
func (c *Comparison) Word() string {
	switch c.Exit {
	case summary.ExitPass:
		if c.excused {
			return "PASS"
		}
		if len(c.Claims) > 0 {
			return "CLAIMS MET"
		}
		return "NO REGRESSION"
	case summary.ExitClaim:
		if len(c.Claims) > 0 && !c.broken() {
			return "CLAIM MISSED"
		}
		return "REGRESSION"
	}
	return "UNKNOWN"
}

// Show writes a value of the row.
func (r Row) Show(v float64) string {
	if r.counted != nil {
		return r.counted.Kind.Show(v)
	}
	switch r.Unit {
	case "ms":
		return claims.ShowDuration(millis(v))
	case "bytes":
		return claims.ShowBytes(v)
	case "runs":
		return spelling.Count(int(v), "run")
	case "/s":
		return claims.Thousands(int64(math.Round(v))) + "/s"
	}
	return fmt.Sprintf("%g %s", v, r.Unit)
}

// ShowChange writes a change, and ShowInterval its interval; "" where there is none.
func (r Row) ShowChange() string { return percent(r.Change) }

// ShowInterval writes the interval of the change.
func (r Row) ShowInterval() string {
	if math.IsNaN(r.Lo) || math.IsInf(r.Lo, 0) {
		return ""
	}
	return percent(r.Lo) + " … " + percent(r.Hi)
}

func percent(share float64) string {
	if math.IsNaN(share) || math.IsInf(share, 0) {
		return ""
	}
	if share >= 9 { // a factor is easier to read than thousands of per cent
		return "× " + claims.Thousands(int64(math.Round(1+share)))
	}
	return fmt.Sprintf("%+.1f %%", 100*share)
}

// Differences are the rows as a report's section shows them.
func (c *Comparison) Differences() (out []summary.Difference) {
	for _, r := range c.Rows {
		out = append(out, summary.Difference{Metric: r.Metric, Base: r.Show(r.From), New: r.Show(r.To), Change: r.ShowChange(), Interval: r.ShowInterval(), P: ShowP(r.P), Verdict: r.Verdict})
	}
	return out
}
