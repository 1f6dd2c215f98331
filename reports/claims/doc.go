// Package claims judges statements about a cluster, such as "read.p99{quiet} < 25ms", against what was measured. A claim is met if the
// whole range in which the true figure lies holds, missed if none of it does, and otherwise inconclusive. No data never passes.
//
// docs/reference/metrics.md has the rules.
//
// # Confidence intervals
//
// "WHITEWATER_SOAK=1 go test ./reports/claims -run Coverage -v" measures how often the intervals contain the true value.
package claims
