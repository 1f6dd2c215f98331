package compare

import (
	"cmp"
	"fmt"
	"slices"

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

// accountForErrors takes back a claim that is met if the new runs fail more requests, or may do so.
func (c *Comparison) accountForErrors(j *Judged) {
	at := slices.IndexFunc(c.Rows, func(r Row) bool { return r.Metric == errorRate })
	if at < 0 {
		return
	}
	r := c.Rows[at]
	change := fmt.Sprintf("from %s to %s", r.Show(r.From), r.Show(r.To))
	switch r.Verdict {
	case "worse":
		j.Verdict, j.Why = claims.Missed, "the error rate rose "+change
	case "undecided":
		j.Verdict = claims.Inconclusive
		j.Why = fmt.Sprintf("the error rate may have risen (%s): %s", change, cmp.Or(r.doubt, "more runs would decide that"))
	}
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
