// Package terminal writes what a person sees of a run in a terminal: the block that redraws while it runs, and the
// result at its end.
//
// docs/reference/result-lines.md explains each line.
package terminal
