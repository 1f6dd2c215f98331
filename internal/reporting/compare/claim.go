package compare

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Judged is a claim on the difference, with its verdict and what it rests on.
type Judged struct {
	claims.Claim
	Verdict  claims.Verdict
	From, To float64 // medians of the two sides, in the unit of a Row; NaN if there are none
	Change   float64 // as a share, with its 95 % interval
	Lo, Hi   float64
	Why      string // of one that is inconclusive, or missed because of errors
}

const wideInterval = "the confidence interval includes the threshold: more runs would narrow it"

// Judge judges claims on the difference: met if the whole interval of the change is on the right side, missed if the
// whole of it is on the wrong one. They then decide the comparison, in place of its tolerance; a violation that was not
// there before still does. No claim is met by a build that fails more requests, unless one of them sets a limit for that.
func (c *Comparison) Judge(all []claims.Claim) {
	for _, claim := range all {
		j, doubt := c.measure(claim)
		e := bounds.Evidence{Value: j.Change, Measured: bounds.Source{Range: bounds.Between(j.Lo, j.Hi), Why: wideInterval}}
		if doubt != "" {
			e.Doubts = []bounds.Source{{Range: bounds.Unlimited, Why: doubt}}
		} else if j.Holds(j.Lo) && j.Holds(j.Hi) && !limitsErrors(all, claim) {
			e.Doubts, e.Proofs = c.evidenceOfErrors(claim)
		}
		verdict, reason := e.Decide(j.Holds, j.Limit)
		j.Verdict = claims.Verdict(verdict)
		if reason != nil {
			j.Why = reason.Why
		}
		c.Claims = append(c.Claims, j)
		c.showInRow(j)
	}
	if len(all) > 0 {
		c.conclude()
	}
}

// showInRow gives a claim's metric a row if it has none, so that both of its values are shown. The claim decides, and not the row.
func (c *Comparison) showInRow(j Judged) {
	at := slices.IndexFunc(c.Rows, func(r Row) bool { return r.Name() == j.Name() })
	if at < 0 {
		row, measured := c.measuredRow(claimedMetric(j.Claim), c.Base, c.New)
		if counted, is := work.Find(j.Metric.Name); is {
			row, measured = c.workRow(counted)
		}
		if !measured {
			return
		}
		row.OfMembers = true
		at, c.Rows = len(c.Rows), append(c.Rows, row)
	}
	c.Rows[at].claim = &j.Verdict
}

// measure returns the change that a claim is about, without a verdict, and why its interval can't be relied on, or "".
func (c *Comparison) measure(claim claims.Claim) (j Judged, doubt string) {
	j = Judged{Claim: claim, From: math.NaN(), To: math.NaN(), Change: math.NaN(), Lo: math.NaN(), Hi: math.NaN()}
	if claim.Metric.Counted {
		doubt = c.measureWork(&j)
		return j, doubt
	}
	m := claimedMetric(claim)
	base, other, paired := m.samples(c.Base, c.New)
	if len(base) == 0 || len(other) == 0 {
		if slices.ContainsFunc(slices.Concat(c.Base, c.New), hasFewerMetrics) && !c.Counted() {
			return j, notOnBothSides + "; runs and baselines of older releases have fewer metrics, and after faults only the latencies of {quiet}"
		}
		return j, notOnBothSides
	}
	e := estimateChange(base, other, paired)
	j.From, j.To, j.Change, j.Lo, j.Hi = median(base), median(other), e.change, e.lo, e.hi
	missed := !j.Holds(j.Lo)
	switch {
	case min(len(base), len(other)) < LeastRuns:
		return j, tooFewRuns(len(base), len(other))
	case c.censored(m, j.Holds(j.Lo) == j.Holds(math.Inf(1))):
		return j, "many runs only have lower bounds for it"
	case j.Holds(j.Lo) != j.Holds(j.Hi) || !m.dependsOnMachine(missed):
		return j, ""
	}
	return j, c.doubt(missed, j.Change, func(base, other []Run) bool {
		before, after, paired := m.samples(base, other)
		if len(before) == 0 || len(after) == 0 {
			return false
		}
		e := estimateChange(before, after, paired)
		return j.Holds(e.lo) != missed && j.Holds(e.hi) != missed
	})
}

const notOnBothSides = "it was not measured on both sides"

func tooFewRuns(base, other int) string {
	return fmt.Sprintf("each side needs %d runs, and there are %d and %d", LeastRuns, base, other)
}

// Histogram is all that a run's log has of an operation in a phase, from due time; either may be "all".
func (r Run) Histogram(op, phase string) *latency.Histogram {
	sum := latency.NewHistogram()
	for tag, h := range r.Latencies {
		name, of, marked := strings.Cut(tag, ".")
		if !marked {
			of = latency.Quiet
		}
		if of == latency.Send.String() || strings.HasPrefix(of, latency.Send.String()+".") {
			continue
		}
		if latency.Includes(op, name) && (phase == latency.All || phase == of) {
			sum.Merge(h)
		}
	}
	return sum
}

// concludeClaims is the comparison's end by its claims.
func (c *Comparison) concludeClaims() {
	c.Exit, c.Reason = summary.ExitPass, fmt.Sprintf("%d of %d claims on the difference met", len(c.Claims), len(c.Claims))
	for _, j := range c.Claims {
		switch {
		case j.Verdict == claims.Missed && c.Exit != summary.ExitClaim:
			c.Exit, c.Reason = summary.ExitClaim, fmt.Sprintf("claim missed: %s, measured %s (%s)", j.Expr, percent(j.Change), j.ShowInterval())
			if j.Why != "" {
				c.Reason += ", but " + j.Why
			}
		case j.Verdict == claims.Inconclusive && c.Exit == summary.ExitPass:
			c.Exit, c.Reason = summary.ExitUnknown, fmt.Sprintf("claim inconclusive: %s, %s", j.Expr, j.Why)
		}
	}
	unclaimed := slices.DeleteFunc(c.named("worse"), func(row string) bool {
		return slices.ContainsFunc(c.Claims, func(j Judged) bool { return row == j.Name() || row+"{"+latency.Quiet+"}" == j.Name() })
	})
	if c.Exit == summary.ExitPass && len(unclaimed) > 0 {
		c.Reason += "; worse, but without a claim: " + list(unclaimed)
	}
}

// ShowChange writes the change, and ShowInterval its interval; "" where there is none.
func (j Judged) ShowChange() string { return percent(j.Change) }

// ShowInterval writes the interval of the change.
func (j Judged) ShowInterval() string { return Row{Lo: j.Lo, Hi: j.Hi}.ShowInterval() }
