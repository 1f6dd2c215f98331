// Package stacktrace reads the uncaught exceptions of Java and Python, and the panics of Rust threads, with their causes.
package stacktrace

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// The lines with which runtimes announce that a thread, a task, or a request handler has died.
var (
	JavaThread    = regexp.MustCompile(`^(?:Exception in thread ".*?"(?: |$))+(.*)`)
	PythonThread  = regexp.MustCompile(`^Exception in thread [^"].*:$`)
	PythonHandler = regexp.MustCompile(`^-*Exception (?:occurred|happened) during processing of request from`)
	RustPanic     = regexp.MustCompile(`^thread '.*?'(?: \(\d+\))? panicked at (?:'(.*)', \S+|.*)$`)
)

// PythonTask matches the line with which Python's library logs an exception that a task, a callback, or a worker hasn't caught. A future
// may hold an exception on purpose, such as "not the leader", so only a failed assertion counts there.
var PythonTask = regexp.MustCompile(strings.Join([]string{
	`\bTask exception was never retrieved$`,
	`\bException in callback \S.*[)>](?: at .+:\d+)?$`,
	`\bUnhandled exception in client_connected_cb$`,
	`\bFatal error: protocol\.\w+\(\) call failed\.$`,
	`^future: <\w*Future finished exception=AssertionError\(.*`,
	`\bexception calling callback for <Future .*`,
	`^Exception ignored in thread started by.*`,
	`^Process \w*Process-[\d:]+:$`,
}, "|"))

// maxGap is how many unrelated lines may interrupt a report.
const maxGap = 10

// Exception is an exception or a panic. The zero value is one whose report can't be read.
type Exception struct {
	Message string     // begins with the type, if it has one
	Stack   []string   // the lines of its stack trace, innermost first
	Cause   *Exception // the exception that it wraps, or that was being handled; nil = none
	isPanic bool
}

// OfThread returns what ended a thread, according to the first such report in some lines. It returns false if they have none.
func OfThread(lines []string) (Exception, bool) {
	lines = CleanAll(lines)
	for i, line := range lines {
		switch {
		case JavaThread.MatchString(line):
			e, _ := Java(lines[i:])
			return e, true
		case isPythonHeading(line):
			e, _ := Python(lines[i:])
			return e, true
		case RustPanic.MatchString(line):
			return rust(lines[i:]), true
		}
	}
	return Exception{}, false
}

// OfMain returns the uncaught exception that ended the main thread, or false if the lines report none. An exception that Python code
// catches and logs doesn't count: its traceback begins at the function that caught it.
func OfMain(lines []string) (Exception, bool) {
	lines = CleanAll(lines)
	for i, line := range lines {
		switch {
		case strings.HasPrefix(line, `Exception in thread "main"`), strings.HasPrefix(line, "thread 'main'"):
			return OfThread(lines[i:])
		case isPythonHeading(line):
			return Exception{}, false
		case PythonTraceback.MatchString(line):
			e, length := Python(lines[i:])
			return e, e.Message == "" || reachesTopLevel(lines[i:i+length])
		case NodeSource.MatchString(line) && PointsAtSource(lines[i+1:]):
			return Exception{Message: cmp.Or(lines[i+3:]...)}, true
		}
	}
	return Exception{}, false
}

func isPythonHeading(line string) bool {
	return PythonThread.MatchString(line) || PythonTask.MatchString(line) || PythonHandler.MatchString(line)
}

// NodeSource matches the place of an uncaught exception. Node.js quotes that line of the source, which console.error doesn't.
var NodeSource = regexp.MustCompile(`^\S+:\d+$`)

// PointsAtSource reports whether the lines are a line of source code and the marks below it.
func PointsAtSource(lines []string) bool {
	return len(lines) > 1 && strings.HasSuffix(lines[1], "^") && strings.Trim(lines[1], " \t^") == ""
}

// rust reads a panic. Its first line counts as the outermost frame, because it names the thread and the file.
func rust(lines []string) Exception {
	message := RustPanic.FindStringSubmatch(lines[0])[1]
	if message == "" && strings.HasSuffix(lines[0], ":") { // since Rust 1.73, the message has a line of its own
		message = cmp.Or(lines[1:]...)
	} else if message == "" { // before that, a message of several lines began here
		_, message, _ = strings.Cut(lines[0], " panicked at '")
	}
	stack := slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return !indented(line) })
	return Exception{Message: message, Stack: append(stack, lines[0]), isPanic: true}
}

func indented(line string) bool { return strings.HasPrefix(line, " ") || strings.HasPrefix(line, "\t") }

var color = regexp.MustCompile("\x1b\\[[0-9;]*m")

// Clean removes colors and trailing space from a line.
func Clean(line string) string {
	if strings.Contains(line, "\x1b") {
		line = color.ReplaceAllString(line, "")
	}
	return strings.TrimRight(line, " \t\r\n")
}

// CleanAll returns a copy of the lines with Clean applied to each.
func CleanAll(lines []string) []string {
	plain := make([]string, len(lines))
	for i, line := range lines {
		plain[i] = Clean(line)
	}
	return plain
}
