package compare

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// This file compares what real runs have measured.

// A few runs can rarely rule out a change of 5 %. Unless the comparison is strict, a metric without a significant regression passes if
// the runs rule out that it has become worse by these factors.
const (
	steadyResolution = 1.3 // rates and median latencies
	driftResolution  = 1.5 // the same if one side ran entirely before the other
	noisyResolution  = 1.8 // mean and tail latencies, errors, and times after faults
)

// noHintLevel is the p-value from which the runs don't even hint at a change. A gross regression then only has to be unlikely, because six
// real runs rarely rule it out for a tail latency.
const noHintLevel = .1

// disturbedRisk is the risk of a false alarm from the rates and latencies during and after faults, relative to that from all other metrics.
const disturbedRisk = .1

// repeatedLooks is about how many independent tests it amounts to if runs are compared again after every pair.
const repeatedLooks = 3

func (c *Comparison) compareTimes() {
	for _, m := range metricsOf(c.Base, c.New) {
		row, measured := c.measuredRow(m, c.Base, c.New)
		if !measured {
			if m.decides() && len(row.Base)+len(row.New) > 0 {
				c.Warnings = append(c.Warnings, fmt.Sprintf("%s was measured on one side only", m.name))
			}
			if m.claimed && len(row.Base)+len(row.New) == 0 {
				c.Warnings = append(c.Warnings, fmt.Sprintf("%s has a claim, but was not measured, so it isn't compared", m.name))
			}
			ofEvents := m.WholeRun && m.Timeless && !m.Gap // a build may need no failover or catch-up, and its recovery time shows if that hurts
			if m.decides() && !ofEvents && len(row.Base) == len(c.Base) && !slices.ContainsFunc(c.New, hasFewerMetrics) {
				c.missing = append(c.missing, m.name)
			}
			continue
		}
		c.discountSampling(&row, m)
		c.discountDelayedRuns(&row, m)
		if min(len(row.Base), len(row.New)) < LeastRuns {
			row.unbounded = row.Verdict == "worse" || row.Verdict == "undecided"
			row.Verdict = "too few runs"
		}
		c.question(&row, m)
		c.Rows = append(c.Rows, row)
	}
	c.requireSignificance(alpha)
}

func (c *Comparison) measuredRow(m metric, base, other []Run) (r Row, measured bool) {
	unit, scale := m.rowUnit().name, m.rowUnit().scale
	before, after, paired := m.samples(base, other)
	r = Row{Metric: cmp.Or(m.id, m.name), name: m.name, Unit: unit, Higher: m.Higher, Base: before, New: after, OfMembers: !m.decides(), disturbed: m.disturbed}
	if len(before) == 0 || len(after) == 0 {
		return r, false
	}
	r.fromMark, r.toMark = m.markOfMedian(base), m.markOfMedian(other)
	e := estimateChange(before, after, paired)
	r.From, r.To, r.Change, r.Lo, r.Hi = median(before), median(after), e.change, e.lo, e.hi
	if m.Negligible > 0 {
		before, after = atLeast(before, m.Negligible*scale), atLeast(after, m.Negligible*scale)
		e = estimateChange(before, after, paired)
	}
	r.P = pValue(before, after, paired)
	if m.Higher { // from here on, more is worse
		e = e.mirrored()
	}
	worst := e.hi
	if r.P >= noHintLevel || e.change <= 0 {
		worst = e.likelyHi
	}
	r.suspect = e.change > c.Tolerance && (!m.disturbed || r.P < alpha || m.factor(e.change) > noisyResolution)
	chance := m.disturbed && !c.strict && !r.suspect
	surelySlower := paired && m.isSpeed() && e.lo > 0 && e.change > 2*c.Tolerance
	evident := r.suspect && r.P < alpha || surelySlower
	slight := m.Negligible > 0 && e.hi*median(before) <= 2*m.Negligible*scale
	switch {
	case r.P < alpha && e.lo > c.Tolerance:
		r.Verdict = "worse"
	case r.P < alpha && e.hi < -c.Tolerance:
		r.Verdict = "better"
	case e.hi <= c.Tolerance:
		r.Verdict, r.negligible = "same", !m.Higher && r.Change > c.Tolerance
	case chance, !evident && (slight || m.factor(worst) <= c.resolution(m)):
		r.Verdict, r.noisy = "same", true
	default:
		r.Verdict = "undecided"
	}
	return r, true
}

// factor returns how many times as bad a metric has become, given by what share it is worse.
func (m metric) factor(worse float64) float64 {
	if m.Higher {
		return 1 / (1 - worse)
	}
	return 1 + worse
}

// discountSampling keeps a row from leaving the comparison open if its variation says nothing about the store: a rate that only follows
// the random draw of an open loop, or a percentile of too few samples.
func (c *Comparison) discountSampling(r *Row, m metric) {
	if !m.isSpeed() || r.Verdict != "undecided" && !r.noisy {
		return
	}
	samples := func(runs []Run) float64 {
		return medianOf(runs, func(d summary.Document) (count float64) {
			for op, set := range d.Latency {
				if latency.Includes(m.op, op) {
					count += float64(set.Count)
				}
			}
			return count
		})
	}
	fellBehind := func(run Run) bool { return !m.followsPlan(run.Document, 1-min(c.Tolerance, .02)) }
	tail := m.Quantile
	if m.Name == "mean" { // the slowest operations dominate its variation
		tail = .99
	}
	switch most := max(samples(c.Base), samples(c.New)); {
	case m.Unit == claims.Rate && !slices.ContainsFunc(c.New, fellBehind):
		r.Verdict, r.noisy = "same", false
	case !m.disturbed && tail > .5 && most > 0 && most*(1-tail) < latency.LeastBeyond:
		r.OfMembers, r.sparse = true, true
		c.Warnings = append(c.Warnings, m.name+" has too few samples in each run to decide; use longer runs")
	}
}

// discountDelayedRuns passes an undecided row if the runs that the machine didn't delay pass it and are the majority, and the delay is enough
// to explain the others.
func (c *Comparison) discountDelayedRuns(r *Row, m metric) {
	base, other := undisturbed(c.Base), undisturbed(c.New)
	if r.Verdict != "undecided" || 2*len(base) <= len(c.Base) || 2*len(other) <= len(c.New) {
		return
	}
	passes := func(other []Run) bool {
		row, measured := c.measuredRow(m, base, other)
		return measured && (row.Verdict == "same" || row.Verdict == "better")
	}
	if passes(other) && passes(undelayed(c.New)) {
		r.Verdict, r.noisy = "same", true
	}
}

func atLeast(values []float64, floor float64) (raised []float64) {
	for _, v := range values {
		raised = append(raised, max(v, floor))
	}
	return raised
}

// resolution returns the factor that the runs have to rule out if they can't rule out the tolerance.
func (c *Comparison) resolution(m metric) float64 {
	switch {
	case c.strict:
		return 0
	case !m.isSpeed() || m.Unit != claims.Rate && m.Quantile != .5:
		return noisyResolution
	case apart(c.Base, c.New):
		return driftResolution
	}
	return steadyResolution
}

// requireSignificance divides the risk of a false alarm among the rows that could raise one (Bonferroni). Those about faults get a
// small risk of their own, so that they don't make it harder to find a regression in the others.
func (c *Comparison) requireSignificance(level float64) {
	levels, tests := map[bool]float64{false: level, true: level * disturbedRisk}, map[bool]int{}
	for _, r := range c.Rows {
		if !r.OfMembers && !math.IsNaN(r.P) {
			tests[r.disturbed]++
		}
	}
	for i := range c.Rows {
		if r := &c.Rows[i]; r.Verdict == "worse" && r.P >= levels[r.disturbed]/float64(max(1, tests[r.disturbed])) {
			r.Verdict = "undecided"
		}
	}
}

// question leaves a row undecided if the machine may be the reason for its verdict, or if it rests on lower bounds.
func (c *Comparison) question(r *Row, m metric) {
	slower := r.Verdict == "worse"
	switch {
	case r.Verdict == "too few runs" || !m.dependsOnMachine(slower):
	case r.Verdict == "undecided":
		r.doubt = c.machines
	default:
		r.doubt = c.doubt(slower, r.Change, func(base, other []Run) bool {
			part, measured := c.measuredRow(m, base, other)
			return measured && part.Verdict != "undecided" && (part.Verdict == "worse") == slower
		})
	}
	censored := r.Verdict != "too few runs" && c.censored(m, slower)
	if censored && !m.isSpeed() && m.Unit != claims.Number { // latencies have a warning of their own, and time doesn't help a count
		c.Warnings = append(c.Warnings, m.name+" is only a lower bound in many runs; leave more time after each fault, and add a claim so that no requests are withheld")
	}
	if r.doubt != "" || censored {
		r.Verdict, r.noisy = "undecided", false
	}
}

// dependsOnMachine reports whether a slower machine could explain a verdict about the metric.
func (m metric) dependsOnMachine(worse bool) bool {
	return m.Unit == claims.Duration || m.Unit == claims.Rate || m.Unit != claims.Bytes && worse
}

// censored reports whether a verdict may only come from lower bounds: those of the base can fake a regression, and those of the new runs
// can hide one. Latencies that reach the timeout on both sides, or in faults, are left to the error rate.
func (c *Comparison) censored(m metric, worse bool) bool {
	base, other := m.mostlyLowerBounds(c.Base), m.mostlyLowerBounds(c.New)
	if m.isSpeed() && base && other || m.disturbed && !worse {
		return false
	}
	return worse && base || !worse && other
}

// Settled reports whether more runs would be of no use: the comparison is decided, and no metric that looks worse has only passed for
// lack of evidence.
func (c *Comparison) Settled() bool {
	suspect := slices.ContainsFunc(c.Rows, func(r Row) bool { return r.noisy && r.suspect && !r.OfMembers })
	return c.Exit == summary.ExitClaim || c.Exit == summary.ExitPass && (!suspect || len(c.Claims) > 0)
}

// passReason says what the runs of a comparison without a regression have ruled out.
func (c *Comparison) passReason() string {
	reason := fmt.Sprintf("no metric is worse by more than %.3g %%", 100*c.Tolerance)
	other := slices.IndexFunc(c.Rows, func(r Row) bool { return r.Verdict == "worse" })
	if other >= 0 {
		reason = fmt.Sprintf("no gated metric is worse by more than %.3g %%", 100*c.Tolerance)
	}
	if slices.ContainsFunc(c.Rows, func(r Row) bool { return r.negligible }) {
		reason += ", apart from negligible amounts"
	}
	var unseen []string
	for _, r := range c.Rows {
		if r.noisy && !r.OfMembers && !r.disturbed {
			bound := r.Hi
			if r.Higher {
				bound = r.Lo
			}
			unseen = append(unseen, r.Name()+" "+percent(bound))
		}
	}
	if unseen != nil {
		reason = "no significant regression; the noise could hide up to " + list(unseen)
	}
	if names := c.unconfirmed(); names != nil {
		reason = "no confirmed regression; worse in these runs, but possibly by chance: " + list(names)
		if unseen != nil {
			reason += "; the noise could hide up to " + list(unseen)
		}
	}
	if slices.ContainsFunc(c.Rows, func(r Row) bool { return r.noisy && r.disturbed }) {
		reason += "; during and after faults, the noise could hide as much as the intervals show"
	}
	var unjudged []string
	for _, r := range c.Rows {
		if r.sparse || r.Verdict == "too few runs" && !r.OfMembers {
			unjudged = append(unjudged, r.Name())
		}
	}
	if unjudged != nil {
		reason += "; not compared, for lack of samples: " + list(unjudged)
	}
	if other >= 0 {
		reason += fmt.Sprintf("; other metrics only count with a claim, such as '%s < +10%%'", c.Rows[other].Name())
	}
	return reason
}

// isUnconfirmed reports whether a row passes although its whole interval is on the worse side. A verdict of worse takes more: the interval
// must be beyond the tolerance, and the change must stay significant after a correction for the number of metrics.
func (r Row) isUnconfirmed() bool {
	worse := r.Lo > 0
	if r.Higher {
		worse = r.Hi < 0
	}
	passes := r.Verdict == "same" && r.claim == nil
	return passes && r.noisy && worse
}

// unconfirmed returns the names of such rows, among those that decide the comparison.
func (c *Comparison) unconfirmed() (names []string) {
	for _, r := range c.Rows {
		if r.isUnconfirmed() && !r.OfMembers {
			names = append(names, r.Name())
		}
	}
	return names
}

// ShowVerdict writes the verdict for a reader. "same" stands for every row that passes without being better.
func (r Row) ShowVerdict() string {
	switch {
	case r.claim != nil:
		return "claim " + r.claim.String()
	case r.negligible && r.Verdict == "same":
		return "negligible"
	case r.OfMembers && r.Verdict == "worse":
		return "worse, not gated"
	case r.isUnconfirmed():
		return "worse, unconfirmed"
	case r.noisy:
		return "within noise"
	case r.Verdict == "same" && math.Abs(r.Change) > defaultTolerance:
		return "not worse"
	}
	return r.Verdict
}

// followsPlan reports whether open loops have sent all of the metric's operations, and got responses to a share of what they planned.
func (m metric) followsPlan(d summary.Document, share float64) bool {
	keptUp := func(loop string, offered, achieved float64) bool {
		return loop == "open" && offered > 0 && achieved >= share*offered
	}
	if d.Loop != "mixed" {
		return keptUp(d.Loop, d.Fidelity.Offered, d.Fidelity.Achieved)
	}
	for name, w := range d.ByWorkload {
		sends := len(latency.Included(m.op, slices.Collect(maps.Keys(w.Ops)))) > 0
		if sends && (m.workload == "" || m.workload == name) && !keptUp(w.Loop, w.Offered, w.Achieved) {
			return false
		}
	}
	return true
}
