package crash

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/text/stacktrace"
)

// reports groups the crash lines of a log. One crash often has several: a logger's message, the panic that repeats it, and a signal.
func reports(lines []history.LogLine) (all []Crash) {
	for i, line := range lines {
		if i == 0 || !continues(&all[len(all)-1], lines[i-1], line) {
			c := Crash{Kind: line.Class, From: line.At, At: line.At, Line: line.No}
			if line.Undated {
				c.At = verdict.Forever
			}
			all = append(all, c)
		}
		c := &all[len(all)-1]
		if c.Log = append(c.Log, line.Line); line.Stack != "" {
			c.Log = append(c.Log, strings.Split(line.Stack, "\n")...)
		}
		if c.Words = lastwords.Of(c.Log); c.Words.Message == "" {
			c.Words.Message = c.Log[0]
		}
	}
	return all
}

// Lines that are this close belong to one crash. A repeated message may be further away, after the logger's stack trace.
const (
	closeLines  = 5
	repeatLines = 60
	sequelLines = 10 // from a message to the report of the signal with which the process has aborted
)

// continues reports whether a line belongs to the same crash as the crash line before it.
func continues(c *Crash, previous, line history.LogLine) bool {
	if lastwords.Survives(c.Kind) || lastwords.Survives(line.Class) {
		return c.Kind == line.Class && lastwords.Class(line.Line) == "" // earlier releases also recorded "Found 2 data race(s)"
	}
	distance := line.No - previous.No
	switch {
	case lastwords.StandsAlone(line.Line), stacktrace.RustPanic.MatchString(line.Line):
		return false
	case lastwords.IsSequel(line.Line):
		return distance <= sequelLines && !lastwords.IsSequel(previous.Line)
	}
	repeated, panics := strings.CutPrefix(line.Line, "panic: ")
	if panics && !slices.ContainsFunc(c.Log, isPanic) && strings.HasPrefix(c.Words.Message, repeated) {
		return distance <= repeatLines
	}
	return distance <= closeLines && previous.Stack == "" && line.Line != c.Log[0]
}

func isPanic(line string) bool { return strings.HasPrefix(line, "panic: ") }
