package lastwords

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/stacktrace"
)

// The classes of lines that report a crash. They are the values of history.LogLine.Class.
const (
	Panic    = "panic"
	Fatal    = "fatal"   // a message after which the logger exits
	Runtime  = "runtime" // a fatal error of a runtime, a signal, an assertion of C, or a memory error that a sanitizer found
	Race     = "race"
	BusyLoop = "busy-loop" // which only a simulation reports
	// Exception is an uncaught exception that ends a thread, a task, or a request handler.
	Exception = "exception"
	// Sanitizer is a report of a sanitizer after which the process goes on, other than a data race.
	Sanitizer = "sanitizer"
)

// Survives reports whether a process goes on after a report of a class.
func Survives(class string) bool { return Latent(class) || class == Exception }

// Latent reports whether a report of a class is about a mistake that hasn't ended anything.
func Latent(class string) bool { return class == Race || class == BusyLoop || class == Sanitizer }

var (
	runtimeError = regexp.MustCompile(`^(fatal error: |SIG(SEGV|BUS|FPE|ILL|ABRT|TRAP|SYS|QUIT): |unexpected fault address )`)
	rustFile     = regexp.MustCompile(`([^\s/]+\.rs):\d+:\d+:?$`)
	// Go's net/http logs the panic of a handler, closes the connection, and goes on serving.
	handlerPanic = regexp.MustCompile(`\bhttp2?: panic serving \S+: (.*)`)
	recovered    = regexp.MustCompile(` \[recovered(, repanicked)?\]$`)
)

const dataRace, busyLoop = "WARNING: DATA RACE", "WARNING: BUSY LOOP"

// RaceFrame is the line before and after the report of a data race or a busy loop.
const RaceFrame = "=================="

// Class returns the class of the crash whose report begins in a line, or "". The mere stack trace of an exception has no class,
// because healthy servers log those that they have handled.
func Class(line string) string {
	line = stacktrace.Clean(line)
	switch {
	case strings.HasPrefix(line, "panic: "), isRustPanic(line), isHandlerPanic(line):
		return Panic
	case runtimeError.MatchString(line):
		return Runtime
	case line == dataRace:
		return Race
	case line == busyLoop:
		return BusyLoop
	}
	if f := formOf(line); f != nil {
		return f.class
	}
	if !mayBeFatal(line) {
		return ""
	}
	if level := parse(line).level; level == Panic || level == Fatal {
		return level
	}
	return ""
}

// mayBeFatal is a quick test that saves parsing nearly all lines of a long log.
func mayBeFatal(line string) bool {
	has := func(level string) bool { return strings.Contains(line, level) }
	return strings.HasPrefix(line, "F") || slices.ContainsFunc(fatalLevels, has)
}

var fatalLevels = []string{"panic", "PANI", "PNC", "fatal", "FATA", "FTL", " C | "}

// endsProcess reports whether a line begins the report of an error that a process doesn't survive.
func endsProcess(line string) bool { return Class(line) != "" && !endsThread(line) }

// endsThread reports whether a line begins the report of an error that a process may survive.
func endsThread(line string) bool {
	return Survives(Class(line)) || isRustPanic(line) || isHandlerPanic(line)
}

func isRustPanic(line string) bool {
	return strings.HasPrefix(line, "thread '") && stacktrace.RustPanic.MatchString(line)
}

func isHandlerPanic(line string) bool {
	return strings.Contains(line, ": panic serving ") && handlerPanic.MatchString(line)
}

// message returns the message of the crash that begins in the first line.
func message(crash []string) string {
	line := crash[0]
	if text, ok := strings.CutPrefix(line, "panic: "); ok {
		return recovered.ReplaceAllString(text, "")
	}
	if text, ok := strings.CutPrefix(line, "fatal error: "); ok {
		return text
	}
	if m := handlerPanic.FindStringSubmatch(parse(line).message); m != nil { // a logger may have put the stack after a line break
		return m[1]
	}
	if m := stacktrace.RustPanic.FindStringSubmatch(line); m != nil {
		if m[1] == "" && len(crash) > 1 { // since Rust 1.73, the message has a line of its own
			return crash[1]
		}
		return cmp.Or(m[1], line)
	}
	if line == dataRace || line == busyLoop {
		return strings.ToLower(strings.TrimPrefix(line, "WARNING: "))
	}
	if e := parse(line); e.recovered != "" { // the wrapper's own message is the same for every bug
		return entry{message: e.recovered}.text()
	}
	return parse(line).text()
}
