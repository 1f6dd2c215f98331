// Package existing lets benchmarks use a cluster that is already running, and removes what they leave there.
//
// docs/reference/benchmarks.md has the rules and limits.
package existing
