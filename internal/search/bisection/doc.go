// Package bisection is the strategy that finds the etcd release in which a bug appeared or disappeared.
//
// docs/COMMANDS.md has the method and its assumptions.
package bisection
