// Package compare says whether a set of runs is slower than another. One run against one says nothing: two runs of the
// same program differ too. Several against several are compared by rank.
//
// docs/reference/metrics.md has the rules.
package compare
