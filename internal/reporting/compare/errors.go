package compare

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// A request that fails has no latency, and costs little work. This file keeps a build from looking better by failing more of them.

const errorRate = "all.error_rate"

// limitsErrors reports whether one of some claims sets its own limit for the errors of the operations that another one is about.
func limitsErrors(all []claims.Claim, of claims.Claim) bool {
	return slices.ContainsFunc(all, func(c claims.Claim) bool {
		covers := (c.Op == latency.All || c.Op == of.Op) && (c.Phase == latency.All || c.Phase == of.Phase)
		return covers && (c.Metric.Name == "error_rate" || c.Metric.Name == "availability")
	})
}

// evidenceOfErrors returns what follows for a claim if the new runs fail more requests, or may do so. The figure then leaves out those that
// would have been the worst.
func (c *Comparison) evidenceOfErrors(claim claims.Claim) (doubts, proofs []bounds.Source) {
	at := slices.IndexFunc(c.Rows, func(r Row) bool { return r.Metric == errorRate })
	if at < 0 || c.Rows[at].Verdict != "worse" && c.Rows[at].Verdict != "undecided" {
		return nil, nil
	}
	r, worst := c.Rows[at], math.Inf(1)
	if claim.Holds(worst) {
		worst = -worst
	}
	change := fmt.Sprintf("from %s to %s", r.ShowFrom(), r.ShowTo())
	if r.Verdict == "worse" {
		proofs = []bounds.Source{{Range: bounds.Exactly(worst), Why: "the error rate rose " + change}}
	}
	why := fmt.Sprintf("the error rate may have risen (%s): %s", change, cmp.Or(r.doubt, "more runs would decide that"))
	return []bounds.Source{{Range: bounds.Exactly(worst), Why: why}}, proofs
}

// compareErrorsOfWork adds the error rate to a comparison of counted work, if it may be worse.
func (c *Comparison) compareErrorsOfWork() {
	subject, _ := claims.ParseName(errorRate) // it is valid
	row, measured := c.measuredRow(claimedMetric(subject), c.Base, c.New)
	enough := min(len(row.Base), len(row.New)) >= LeastRuns
	if measured && enough && (row.Verdict == "worse" || row.Verdict == "undecided") {
		c.Rows = append(c.Rows, row)
	}
}
