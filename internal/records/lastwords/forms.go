package lastwords

import (
	"regexp"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/stacktrace"
)

// form is a kind of report that a runtime other than Go's or Rust's writes.
type form struct {
	// class is "" if healthy servers write such reports, too. They then only explain an exit.
	class string
	// mark is a part of every first line. It saves matching nearly all lines of a long log.
	mark  string
	first *regexp.Regexp
	// next reports whether the lines after the first one confirm the form; nil = that isn't needed. A form with it has no class.
	next func(rest []string) bool
	// sequel says that the report may be about the same crash as the one before it, such as the signal after an assertion.
	sequel bool
	// read returns the words of a report, and its number of lines. m has the submatches of first.
	read func(m, lines []string) (Words, int)
}

var forms = []form{
	{class: Runtime, mark: ": Assertion `", first: glibcAssertion, read: readAssertion},
	{class: Runtime, mark: "' is not true", first: redisAssertion, read: readRedisAssertion},
	{class: Panic, mark: "Guru Meditation: ", first: redisPanic, read: readWithBacktrace},
	{class: Panic, mark: "PANIC", first: panicBanner, read: readBanner},
	{class: Runtime, mark: " crashed by signal", first: redisSignal, sequel: true, read: readSignal},
	{class: Runtime, mark: "terminate called ", first: terminate, read: readTerminate},
	{class: Runtime, mark: "(): ", first: heapError, read: readWithBacktrace},
	{class: Runtime, mark: "corrupt", first: heapError, read: readWithBacktrace},
	{class: Runtime, mark: " detected ***", first: heapError, read: readWithBacktrace},
	{class: Runtime, mark: "Sanitizer: ", first: memoryError, read: readSanitizer},
	{class: Race, mark: "ThreadSanitizer: ", first: threadRace, read: readRace},
	{class: Sanitizer, mark: "ThreadSanitizer: ", first: threadError, read: readSanitizer},
	{class: Sanitizer, mark: ": runtime error: ", first: undefinedBehavior, read: readUndefined},
	{class: Runtime, mark: "fatal runtime error: ", first: rustAbort, read: readWithBacktrace},
	{class: Runtime, mark: " at pc=", first: javaSignal, read: readJavaSignal},
	{class: Runtime, mark: "Fatal Python error: ", first: pythonFatal, read: readPythonFatal},
	{class: Exception, mark: `Exception in thread "`, first: stacktrace.JavaThread, read: readJava},
	{class: Exception, mark: "Exception in thread ", first: stacktrace.PythonThread, read: readTraceback},
	{class: Exception, mark: "xception", first: stacktrace.PythonTask, read: readTraceback},
	{class: Exception, mark: "() call failed.", first: stacktrace.PythonTask, read: readTraceback},
	{class: Exception, mark: "Process-", first: stacktrace.PythonTask, read: readTraceback},
	{class: Exception, mark: " during processing of request", first: stacktrace.PythonHandler, read: readTraceback},
	{mark: stacktrace.Traceback, first: stacktrace.PythonTraceback, read: readTraceback},
	{mark: ":", first: stacktrace.NodeSource, next: stacktrace.PointsAtSource, read: readNode},
	{first: anyLine, next: beginsBacktrace, sequel: true, read: readSignal},
}

// formOf returns the form of the report that begins in the first line, or nil.
func formOf(lines ...string) *form {
	for i := range forms {
		f := &forms[i]
		confirmed := f.next == nil || f.next(lines[1:])
		if confirmed && strings.Contains(lines[0], f.mark) && f.first.MatchString(lines[0]) {
			return f
		}
	}
	return nil
}

// words reads the report that begins in the first line, and returns its number of lines.
func (f *form) words(lines []string) (Words, int) {
	lines = lines[:min(len(lines), ReportLines)]
	w, length := f.read(f.first.FindStringSubmatch(lines[0]), lines)
	w.Message, w.Frames = clip(w.Message, messageBytes), w.Frames[:min(len(w.Frames), maxFrames)]
	return w, max(1, length)
}

// StandsAlone reports whether a line begins a crash that is never a part of the one before it, as an assertion of C does.
func StandsAlone(line string) bool {
	f := formOf(stacktrace.Clean(line))
	return f != nil && !f.sequel
}

// IsSequel reports whether a line begins a signal handler's report, which follows the message of a process that has aborted.
func IsSequel(line string) bool {
	f := formOf(stacktrace.Clean(line))
	return f != nil && f.sequel
}
