package stacktrace

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Traceback is the heading of a Python stack trace.
const Traceback = "Traceback (most recent call last):"

// PythonTraceback matches that heading, also for an exception group.
var PythonTraceback = regexp.MustCompile(`^(?:(?: +\+ )?Exception Group )?` + regexp.QuoteMeta(Traceback) + `$`)

var (
	pythonChain = regexp.MustCompile(`During handling of the above exception|The above exception was the direct cause`)
	// usualException matches the types that follow the naming convention. anyException may also match a log message.
	usualException = regexp.MustCompile(`^[\w.<>$]*(?:\wError|Exception)(?:: |:?$)`)
	anyException   = regexp.MustCompile(`^(?:[A-Za-z_][\w.<>]*\.\w+|_?[A-Z]\w*[a-z]\w*)(?:: |:?$)`)
	topLevelFrame  = regexp.MustCompile(`^[ |]+File ".*", line \d+, in (?:<module>|_run_module_as_main)$`)

	// An exception group is drawn as a tree, with a numbered rule above each member.
	groupMargin  = regexp.MustCompile(`^ +\|(?: |$)`)
	groupMessage = regexp.MustCompile(`\(\d+ sub-exceptions?\)$`)
	groupMember  = regexp.MustCompile(`^ +(?:\+-)?\+-+ \d+ -+$`)
	groupEnd     = regexp.MustCompile(`^ +\+-+$`)
	groupLine    = regexp.MustCompile(`^ +(?:\||\+-)`)
)

// Python reads the first traceback in some lines with those that are chained to it, and returns the number of lines up to their end.
// Of an exception group, it returns the most serious member.
func Python(lines []string) (Exception, int) {
	var r pythonReader
	length := 0
	for i := 0; i < len(lines) && !r.done && (r.inStack || i <= length+maxGap); i++ {
		if used := r.read(lines[i], lines[i+1:]); used {
			length = i + 1
		}
	}
	if !r.done || len(r.raised) == 0 {
		r.raised = append(r.raised, Exception{})
	}
	return slices.MaxFunc(r.raised, func(a, b Exception) int { return cmp.Compare(a.Kind(), b.Kind()) }), length
}

// pythonReader is the state of Python between two lines.
type pythonReader struct {
	raised  []Exception // more than one only in a group
	next    Exception   // its message comes last
	inStack bool
	foreign int // tracebacks that other threads have begun to log in the middle of this one
	done    bool
}

// read takes a line, and reports whether it belongs to the traceback.
func (r *pythonReader) read(line string, rest []string) bool {
	margin := groupMargin.FindString(line)
	switch line = line[len(margin):]; {
	case PythonTraceback.MatchString(line):
		if r.inStack && margin == "" {
			r.foreign++
		}
		r.inStack = true
	case groupMember.MatchString(line):
		r.inStack = true
	case groupEnd.MatchString(line):
		r.done = !continues(rest, groupLine) && !continues(rest, pythonChain)
	case pythonChain.MatchString(line) && !r.inStack && len(r.raised) > 0:
		cause := r.raised[len(r.raised)-1]
		r.raised, r.next.Cause = r.raised[:len(r.raised)-1], &cause
	case r.foreign > 0:
		if anyException.MatchString(line) {
			r.foreign--
		}
		return false
	case strings.HasPrefix(line, `  File "`), r.inStack && indented(line):
		r.next.Stack, r.inStack = append(r.next.Stack, line), true
	case margin != "" && groupMessage.MatchString(line):
		r.next, r.inStack = Exception{}, false
	case r.inStack && endsTraceback(line, rest):
		r.next.Message = line
		slices.Reverse(r.next.Stack)
		r.raised, r.next, r.inStack = append(r.raised, r.next), Exception{}, false
		r.done = margin == "" && !continues(rest, pythonChain)
	default:
		return false
	}
	return true
}

var moreOfTraceback = regexp.MustCompile(`^  File "|` + usualException.String())

// endsTraceback reports whether a line is the exception's message, rather than something that another thread has logged.
func endsTraceback(line string, rest []string) bool {
	return usualException.MatchString(line) || anyException.MatchString(line) && !continues(rest, moreOfTraceback)
}

// continues reports whether one of the next lines matches, before another traceback begins.
func continues(rest []string, pattern *regexp.Regexp) bool {
	for _, line := range rest[:min(len(rest), maxGap)] {
		if PythonTraceback.MatchString(line) {
			return false
		}
		if pattern.MatchString(line) {
			return true
		}
	}
	return false
}

// reachesTopLevel reports whether a traceback's outermost frame is that of the program itself.
func reachesTopLevel(lines []string) bool {
	for i := 1; i < len(lines); i++ {
		if PythonTraceback.MatchString(lines[i-1]) && topLevelFrame.MatchString(lines[i]) {
			return true
		}
	}
	return false
}
