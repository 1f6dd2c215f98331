// Package leaks checks that members release what they no longer need. Package inventory says what counts as a leak.
//
// docs/CHECKING.md has the rules and limits.
package leaks
