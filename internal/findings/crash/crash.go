// Package crash puts together what a member's log and its exits say about each of its crashes.
package crash

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/text/stacktrace"
)

// Exit is the kind of a crash that the log doesn't report as one. The other kinds are the classes of log lines.
const Exit = broken.Exit

// Killed is the exit status of a process that got SIGKILL.
const Killed = "signal: killed"

// Crash is one crash of a member.
type Crash struct {
	Kind string
	// It happened between From and At. They only differ if it has neither an exit nor a timestamp; then At is verdict.Forever.
	From, At time.Duration
	Status   string   // of its exit; "" = none was recorded
	Line     int      // where its report begins in the log; 0 = not known
	Log      []string // its report, or else the last lines
	Words    lastwords.Words
	DiskFull bool // the machine's disk was full at its exit
}

// In returns a member's crashes in the order of their times. A crash that led to an exit has the time of that exit, because panics have no
// timestamp, and because runs of earlier releases have wrong ones if a fault had changed the member's date.
func In(e *history.Evidence) (all []Crash) {
	logged := reports(e.Crashes)
	for _, x := range e.Exits {
		c := AtExit(x)
		i := slices.IndexFunc(logged, c.quotes)
		if i < 0 {
			i = slices.IndexFunc(logged, c.follows)
		}
		if i >= 0 {
			c.add(logged[i])
			logged = slices.Delete(logged, i, i+1)
		}
		all = append(all, c)
	}
	all = append(all, logged...)
	slices.SortStableFunc(all, func(a, b Crash) int { return cmp.Compare(a.From, b.From) })
	return all
}

// AtExit returns the crash that an exit shows by itself.
func AtExit(x history.Exit) Crash {
	c := Crash{Kind: Exit, From: x.At, At: x.At, Status: x.Status, Log: x.Tail, DiskFull: x.OnFullDisk()}
	for _, line := range slices.Backward(x.Tail) {
		if class := lastwords.Class(line); class != "" && class != lastwords.Exception {
			c.Kind = class
		}
	}
	reported := c.Kind != Exit && !lastwords.Survives(c.Kind) || lastwords.HasBacktrace(x.Tail)
	switch {
	case c.Kind == Exit && x.Status == Killed: // a process that is killed has no last words
	case badInstruction(x.Status) && !reported:
		c.Kind = Exit // it had no handler for that signal, so its last lines are about something else
	default:
		c.Words = lastwords.Of(x.Tail)
	}
	return c
}

// badInstruction reports whether an exit status is that of a signal that comes without warning.
func badInstruction(status string) bool {
	signals := []string{"segmentation fault", "bus error", "floating point exception"}
	return slices.ContainsFunc(signals, func(name string) bool { return strings.HasPrefix(status, "signal: "+name) })
}

// Finding returns the crash as a finding about a member. If it said nothing, its exit status identifies it.
func (c *Crash) Finding(kind string, node history.NodeID) verdict.Finding {
	f := verdict.OfMember(kind, node, c.At).Since(c.From)
	f.Log = c.Log
	silent := cmp.Or(c.Status, "no message")
	f.Crash = &verdict.Crash{Message: cmp.Or(c.Words.Message, silent), Frames: c.Words.Frames, Signature: cmp.Or(c.Words.Signature(), silent)}
	return f
}

// Quote returns the last words for a sentence: the message in quotes with the top frame, or "no message".
func (c *Crash) Quote() string {
	switch {
	case c.Words.Message == "":
		return "no message"
	case c.Words.Place() == "":
		return strconv.Quote(c.Words.Message)
	case c.Words.Rival != "":
		return fmt.Sprintf("%q between %s and %s", c.Words.Message, c.Words.Frames[0], c.Words.Rival)
	}
	return fmt.Sprintf("%q in %s", c.Words.Message, c.Words.Place())
}

// quotes reports whether the last lines of an exit have a report from the log.
func (c *Crash) quotes(report Crash) bool {
	said := report.Words.Message
	survivable := lastwords.Survives(report.Kind) && lastwords.StandsAlone(report.Log[0])
	if survivable || stacktrace.RustPanic.MatchString(report.Log[0]) && len(report.Log) > 1 { // the process may have ended for another reason
		return said == c.Words.Message && slices.Contains(c.Log, report.Log[0])
	}
	return slices.ContainsFunc(c.Log, func(line string) bool {
		return line != "" && strings.HasPrefix(report.Log[0], line) || strings.HasPrefix(line, report.Log[0])
	}) || c.Words.Message != "" && strings.HasSuffix(said, c.Words.Message)
}

// exitsWithin is how long a process may take to exit after it has reported a crash.
const exitsWithin = time.Second

// follows reports whether an exit whose last lines have no crash came just after a report.
func (c *Crash) follows(report Crash) bool {
	return c.Kind == Exit && !lastwords.Survives(report.Kind) && report.From <= c.At && c.At-report.From <= exitsWithin
}

// add completes an exit with the report from the log.
func (c *Crash) add(report Crash) {
	if lastwords.StandsAlone(report.Log[0]) && slices.Contains(c.Log, report.Log[0]) {
		c.Line = report.Line
		return // the exit has the whole report, and nothing of the next process's output
	}
	if c.Kind == Exit || len(report.Words.Frames) >= len(c.Words.Frames) {
		c.Words = report.Words
	}
	if c.Kind == Exit {
		c.Log = slices.Concat(report.Log, c.Log)
	}
	c.Kind, c.Line = report.Kind, report.Line
}
