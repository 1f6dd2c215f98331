package compare

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// LeastRuns is how many runs each side must have. With fewer, the rank test can hardly find anything: of four against
// four, even the most extreme order comes by chance in 3 of 100 cases, and is undone by a single run out of place.
const LeastRuns = 6

// UsualTolerance stands for 5 % in rates and latencies, or 15 % if one side ran entirely before the other, and for 1 % in counted
// work. Passing that value gives the same result.
const UsualTolerance = -1

const (
	defaultTolerance = .05
	// driftTolerance is the default for a stored baseline. Even an idle machine's speed drifts by 10 % within minutes. All runs of a side
	// share that error, so their number does nothing to reduce it.
	driftTolerance = .15
)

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

	strict   bool     // the tolerance is below the default, so the runs must rule out any larger change
	missing  []string // deciding metrics that all base runs have, and no new run
	releases string   // how those of Go differ, for counted work; "" = they don't
	machines string   // how those of the two sides differ; "" = they don't
	allowed  []string // see Allow
	sameRuns bool     // the user has asked for them on both sides
	excused  bool     // it only passes because of that
}

// Row compares one metric.
type Row struct {
	Metric   string // identifies the row for programs: "read p99"; see Name
	Unit     string // "ms", "/s", "%", "bytes", "runs", "count"
	Higher   bool   // more is better
	Base     []float64
	New      []float64
	From, To float64 // medians, or means for counted work
	Change   float64 // of the median, as a share: .12 is 12 % more
	Lo, Hi   float64 // the change's 95 % interval
	P        float64 // see pValue; NaN for counted work
	Verdict  string  // "same", "better", "worse", "undecided", "too few runs"
	// OfMembers marks a secondary metric, such as what members use. It is shown, but only a claim about it decides a comparison.
	OfMembers bool
	Tolerance float64 // only of counted work

	name             string          // "" = Metric
	fromMark, toMark string          // what stands before a median that is only a bound
	claim            *claims.Verdict // of a claim about the change; nil = there is none
	counted          *work.Metric    // nil = it isn't work
	outcome          string          // for a bad outcome: its name, and how many runs of each side have it
	doubt            string          // why it is undecided although the figures are clear
	suspect          bool            // its estimate is beyond the tolerance
	noisy            bool            // it only passes because the runs rule out a gross regression; see Comparison.resolution
	unbounded        bool            // too few runs have it, and those don't rule out a gross regression
	sparse           bool            // it doesn't decide, because each run has too few samples for it
	disturbed        bool            // see metric
	negligible       bool            // it only passes because its values are so small
}

// Name returns the name of the row's metric in claims and reports: "read.p99{quiet}".
func (r Row) Name() string { return cmp.Or(r.name, r.Metric) }

// Compare compares new runs with base runs. A metric is worse only if the sets differ significantly, and the whole interval of the
// change lies beyond the tolerance. docs/reference/metrics.md has the rules for a pass.
//
// Runs that have counted work are only compared by that, with the interval of Student's t.
func Compare(base, other []Run, tolerance float64) *Comparison {
	return (&Comparison{Base: base, New: other, Tolerance: tolerance, Warnings: warnings(base, other)}).decide()
}

// WithThemselves is Compare for a user who has named the same runs for both sides, to try out a gate.
func WithThemselves(runs []Run, tolerance float64) *Comparison {
	warned := append(warnings(runs, runs), "both sides are the same runs, so no change was tested")
	return (&Comparison{Base: runs, New: runs, Tolerance: tolerance, Warnings: warned, sameRuns: true}).decide()
}

func (c *Comparison) decide() *Comparison {
	base, other := c.Base, c.New
	c.chooseTolerance()
	if c.Counted() {
		c.releases = otherReleases(base, other)
		c.Warnings = append(c.Warnings, c.workWarnings()...)
		c.compareWork()
		c.compareErrorsOfWork()
	} else {
		c.machines = otherMachines(base, other)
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

// chooseTolerance replaces UsualTolerance with the value that it stands for. From then on, only that value matters.
func (c *Comparison) chooseTolerance() {
	byDefault := defaultTolerance
	if c.Counted() {
		byDefault = work.Kinds[work.Instructions].Tolerance
	} else if apart(c.Base, c.New) {
		byDefault = driftTolerance
	}
	if c.Tolerance == UsualTolerance {
		c.Tolerance = byDefault
	}
	c.strict = c.Tolerance < byDefault
}

func (c *Comparison) conclude() {
	worse, undecided := c.named("worse"), c.named("undecided")
	for _, r := range c.Rows {
		if r.Verdict == "too few runs" && !r.OfMembers && (c.strict || r.unbounded) {
			undecided = append(undecided, r.Name())
		}
	}
	defer c.concludeScenarios()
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
		c.Exit, c.Reason = summary.ExitUnknown, tooFewRuns(len(c.Base), len(c.New))
	case len(c.Rows) == 0:
		c.Exit, c.Reason = summary.ExitUnknown, "nothing was measured on both sides"
	case c.Counted():
		c.concludeWork(undecided)
	case doubted >= 0:
		c.Exit = summary.ExitUnknown
		c.Reason = fmt.Sprintf("undecided: %s, so the figures may say more about the machine than about the code", c.Rows[doubted].doubt)
	case len(undecided) > 0:
		c.Exit = summary.ExitUnknown
		c.Reason = fmt.Sprintf("undecided: %s may be worse by more than %.3g %%: more runs would narrow the intervals", list(undecided), 100*c.Tolerance)
	case len(c.missing) > 0:
		c.Exit, c.Reason = summary.ExitUnknown, "undecided: only the base has figures for "+list(c.missing)
	default:
		c.Exit, c.Reason = summary.ExitPass, c.passReason()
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
		return list(slices.Concat(c.named("undecided"), c.named("too few runs"), c.missing))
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
			names = append(names, r.Name())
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
	if r.Unit == "runs" {
		return spelling.Count(int(v), "run")
	}
	for unit, row := range rowUnits {
		if row.name == r.Unit {
			return units.Quantity{Unit: unit, Value: v / row.scale}.String()
		}
	}
	return fmt.Sprintf("%g %s", v, r.Unit)
}

// ShowFrom writes the base's median, marked if it is only a bound.
func (r Row) ShowFrom() string { return r.fromMark + r.Show(r.From) }

// ShowTo is like ShowFrom for the new runs.
func (r Row) ShowTo() string { return r.toMark + r.Show(r.To) }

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
	if math.IsNaN(share) || math.IsInf(share, -1) {
		return ""
	}
	if math.IsInf(share, 1) {
		return "+∞"
	}
	if share >= 9 { // a factor is easier to read than thousands of per cent
		return "× " + claims.Thousands(int64(math.Round(1+share)))
	}
	return fmt.Sprintf("%+.1f %%", 100*share)
}

// Differences are the rows as a report's section shows them.
func (c *Comparison) Differences() (out []summary.Difference) {
	for _, r := range c.Rows {
		out = append(out, summary.Difference{Metric: r.Name(), Base: r.ShowFrom(), New: r.ShowTo(), Change: r.ShowChange(), Interval: r.ShowInterval(), P: showP(r.P), Verdict: r.Verdict})
	}
	return out
}
