// Package health checks that members keep running and serving.
//
// docs/CHECKING.md has the rules and limits.
//
// # crashes
//
// Package lastwords reads the logs, and package crash makes one finding of all lines that report the same crash.
package health
