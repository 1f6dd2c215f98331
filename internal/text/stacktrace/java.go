package stacktrace

import (
	"regexp"
	"strings"
)

const causedBy = "Caused by: "

var (
	javaException = regexp.MustCompile(`^(?:[\w$]+\.)*[\w$]*(?:Exception|Error|Throwable)(?::|$)`)
	javaClass     = regexp.MustCompile(`^[A-Za-z_][\w$.]*(?::|$)`)
	javaFrame     = regexp.MustCompile(`^\s+at \S+\(`)
)

// Java reads the report whose first line matches JavaThread, and returns its number of lines. The JVM writes the thread's name and the
// stack trace separately, so another thread may log in between.
func Java(lines []string) (Exception, int) {
	for i, line := range lines[:min(len(lines), maxGap)] {
		if m := JavaThread.FindStringSubmatch(line); m != nil {
			line = m[1]
		}
		hasFrames := i+1 < len(lines) && javaFrame.MatchString(lines[i+1])
		if javaException.MatchString(line) || hasFrames && (i == 0 || javaClass.MatchString(line)) {
			e, length := javaTrace(line, lines[i+1:])
			return e, i + 1 + length
		}
	}
	return Exception{}, 1
}

// javaTrace reads the frames and causes that follow an exception's message, and returns their number of lines.
func javaTrace(message string, lines []string) (e Exception, length int) {
	e.Message = message
	for i, line := range lines {
		switch {
		case i > length+maxGap, JavaThread.MatchString(line), javaException.MatchString(line):
			return e, length
		case strings.HasPrefix(line, causedBy):
			cause, rest := javaTrace(strings.TrimPrefix(line, causedBy), lines[i+1:])
			e.Cause = &cause
			return e, i + 1 + rest
		case javaFrame.MatchString(line):
			e.Stack, length = append(e.Stack, line), i+1
		}
	}
	return e, length
}
