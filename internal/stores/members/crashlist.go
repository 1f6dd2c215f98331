package members

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/text/stacktrace"
)

const (
	// maxCrashes limits the number of crash lines kept of a member's log.
	maxCrashes = 200
	// maxRepeats limits how often one exception is kept, so that it leaves room for other crashes.
	maxRepeats = 10
	// maxDisconnects limits the threads that are kept although they only lost their connection, whatever their messages.
	maxDisconnects = maxCrashes / 4
)

// crashList collects the crash lines of a log with their stack traces.
type crashList struct {
	kept        []history.LogLine
	dropped     int
	incomplete  bool // a thread's report was dropped for lack of room, and no exit stands in for it
	repeats     map[repeat]int
	disconnects int

	current     history.LogLine
	trace       []string                // the current crash line and those after it; nil = its stack has been read
	interleaved *stacktrace.Interleaved // nil = no other report has interrupted the current one
}

// repeat identifies an exception. Wrappers with the same signature may have different kinds of causes.
type repeat struct {
	signature string
	kind      stacktrace.Kind
}

// begin takes a line that begins a crash.
func (l *crashList) begin(c history.LogLine) {
	if c.Class == lastwords.Exception {
		if taken := l.interleave(c.Line); taken {
			return
		}
	}
	l.finish()
	l.current, l.trace = c, []string{c.Line}
	if c.Class == lastwords.Exception && stacktrace.Interrupts(nil, c.Line) {
		l.beginInterleaved()
	}
}

// follow takes a line that doesn't begin a crash.
func (l *crashList) follow(c history.LogLine) {
	switch taken := l.interleave(c.Line); {
	case taken:
	case l.interleaved != nil, c.Class != "", len(l.trace) > lastwords.ReportLines:
		l.finish()
	case c.Line == lastwords.RaceFrame: // the member goes on logging after a data race
		l.finish()
	case l.trace != nil && c.Line != "":
		l.trace = append(l.trace, c.Line)
	}
}

// interleave takes a line if it belongs to the reports of several threads that died together.
func (l *crashList) interleave(line string) (taken bool) {
	if l.trace == nil || l.current.Class != lastwords.Exception {
		return false
	}
	if l.interleaved == nil && stacktrace.Interrupts(l.trace, line) {
		l.beginInterleaved()
	}
	return l.interleaved != nil && l.interleaved.Add(line)
}

func (l *crashList) beginInterleaved() {
	l.interleaved = &stacktrace.Interleaved{}
	for _, line := range l.trace {
		l.interleaved.Add(line)
	}
}

// cutOff ends the current crash where Whitewater killed the process. A thread's report that hadn't named its exception yet is dropped,
// as if the kill had come a moment earlier.
func (l *crashList) cutOff() {
	if l.trace != nil && l.current.Class == lastwords.Exception {
		if l.interleaved != nil {
			l.trace, l.interleaved = l.interleaved.Report(l.current.Line), nil
		}
		if exception, _ := stacktrace.OfThread(l.trace); exception.Message == "" {
			l.trace = nil
		}
	}
	l.finish()
}

// finish gives the current crash its stack, if it has one, and keeps it if there is room.
func (l *crashList) finish() {
	if l.trace == nil {
		return
	}
	if l.interleaved != nil {
		l.trace = l.interleaved.Report(l.current.Line)
	}
	c, report := l.current, lastwords.Report(l.trace)
	c.Line, l.trace, l.interleaved = report[0], nil, nil
	alone, whole := lastwords.Of(report[:1]), lastwords.Of(report)
	exception, ofThread := stacktrace.OfThread(report)
	if ofThread || whole.Message != alone.Message || !slices.Equal(whole.Frames, alone.Frames) {
		c.Stack = strings.Join(report[1:], "\n")
	}
	same := repeat{whole.Signature(), exception.Kind()}
	disconnect := same.kind == stacktrace.Disconnect
	switch {
	case ofThread && l.repeats[same] >= maxRepeats, disconnect && l.disconnects == maxDisconnects:
		l.dropped++
	case len(l.kept) == maxCrashes:
		l.dropped++
		l.incomplete = l.incomplete || ofThread && !disconnect
	default:
		l.kept = append(l.kept, c)
		l.repeats[same]++
		if disconnect {
			l.disconnects++
		}
	}
}
