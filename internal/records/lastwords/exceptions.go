package lastwords

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/stacktrace"
)

// unreadable is the message of an exception whose report is cut off, or mixed up with that of another thread.
const unreadable = "an exception whose report can't be read"

// The first lines of the fatal errors of Java and Python.
var (
	javaSignal  = regexp.MustCompile(`^#  (SIG[A-Z]+) \(0x[0-9a-f]+\) at pc=`)
	pythonFatal = regexp.MustCompile(`^(Fatal Python error: .*)`)
)

func readJava(_, lines []string) (Words, int) {
	e, length := stacktrace.Java(lines)
	frames, _ := topFrames(e.Stack)
	return orUnreadable(Words{Message: e.Message, Frames: frames}), length
}

// problematicFrame is the function in which the Java VM got a signal: "# C  [librocksdb.so+0x1a2b]  flush+0x12".
var problematicFrame = regexp.MustCompile(`^# [CVJj] .*?\s([A-Za-z_][\w.:$]*)(?:[(+<]|$)`)

func readJavaSignal(m, lines []string) (Words, int) {
	w := Words{Message: "signal " + m[1]}
	at := slices.Index(lines, "# Problematic frame:") + 1
	if at == 0 || at == len(lines) {
		return w, 1
	}
	if frame := problematicFrame.FindStringSubmatch(lines[at]); frame != nil {
		w.Frames = frame[1:]
	}
	return w, at + 1
}

var (
	pythonFrame   = regexp.MustCompile(`^  File "(.*/)?(.*?)(?:\.py)?", line \d+,? in (.+)`)
	pythonLibrary = regexp.MustCompile(`/lib(?:64)?/python[\d.]+/`)
)

// pythonFunction returns the function in a line of a traceback. It returns "" for other lines, and for Python's own library.
func pythonFunction(line string) string {
	m := pythonFrame.FindStringSubmatch(line)
	if m == nil || pythonLibrary.MatchString(m[1]) && !strings.Contains(m[1], "-packages/") {
		return ""
	}
	return m[2] + "." + m[3]
}

// readTraceback reads a Python traceback. Of a chain of exceptions, it takes the last.
func readTraceback(_, lines []string) (Words, int) {
	e, length := stacktrace.Python(lines)
	var frames []string
	for _, line := range e.Stack {
		if function := pythonFunction(line); function != "" {
			frames = append(frames, function)
		}
	}
	return orUnreadable(Words{Message: e.Message, Frames: frames}), length
}

func orUnreadable(w Words) Words {
	w.Message = cmp.Or(w.Message, unreadable)
	return w
}

// readPythonFatal reads what the module faulthandler writes: the stack of each thread, with the innermost frame first.
func readPythonFatal(m, lines []string) (Words, int) {
	w, length := Words{Message: m[1]}, 1
	current := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "Current thread ") })
	for i := current + 1; current >= 0 && i < len(lines) && pythonFrame.MatchString(lines[i]); i++ {
		w.Frames, length = append(w.Frames, pythonFunction(lines[i])), i+1
	}
	w.Frames = named(w.Frames)
	return w, length
}

// nodeFrame is "    at async Log.append (/srv/kv.js:4:18)", or "    at /srv/kv.js:4:18" for a function without a name.
var nodeFrame = regexp.MustCompile(`^    at (?:async )?(?:(.+?) \()?(.*?)(?::\d+:\d+)?\)?(?: \{)?$`)

func readNode(_, lines []string) (w Words, length int) {
	const afterMarks = 3
	for i := afterMarks; i < len(lines) && (i < nearby || nodeFrame.MatchString(lines[i])); i++ {
		m := nodeFrame.FindStringSubmatch(lines[i])
		switch {
		case w.Message == "":
			w.Message, length = lines[i], i+1
		case m == nil:
		case !strings.HasPrefix(m[2], "node:") && m[2] != "<anonymous>":
			file := m[2][strings.LastIndexByte(m[2], '/')+1:]
			w.Frames, length = append(w.Frames, cmp.Or(m[1], file)), i+1
		}
	}
	return orUnreadable(w), max(length, afterMarks)
}
