// Package problems describes what keeps a run from its end.
package problems

import "strings"

// SimulatorLimit is the error of a process that did something that can't be simulated.
type SimulatorLimit string

func (what SimulatorLimit) Error() string { return string(what) }

// Line returns an error on one line, as a run stores it: the lines of a member's log that it ends with, and errors that were joined.
func Line(err error) string {
	return strings.NewReplacer("\n  | ", " | ", "\n", "; ").Replace(err.Error())
}

// Add adds an error to a description of problems, which may be empty.
func Add(described string, err error) string {
	if described == "" {
		return err.Error()
	}
	return described + "; " + err.Error()
}
