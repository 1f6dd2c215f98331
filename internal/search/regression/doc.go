// Package regression is the strategy that runs findings as regression tests.
//
// With other code, a seed is another run, so one pass proves little. A finding's file therefore records how often its scenario failed while
// the store had the bug. That rate says how many seeds must pass before the bug counts as fixed. It also tells the bug from a rarer one with
// the same symptom.
package regression
