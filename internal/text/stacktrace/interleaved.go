package stacktrace

import (
	"regexp"
	"slices"
	"strings"
)

// Interleaved reads the reports of threads that died at the same time, as they do when a peer is killed. Their lines can't be assigned to
// threads, so it counts: each thread accounts for one exception, and so does each link of a chain of causes.
type Interleaved struct {
	threads, links, tracebacks int

	java       bool
	exceptions []Exception
	frames     []string // Python's latest ones, of any thread, innermost first
	idle       int      // lines since the last one that belonged to a report
}

const (
	maxIdleLines  = 300 // after which the rest of a report is no longer expected
	maxStackLines = 40
)

var (
	threadHeading = regexp.MustCompile(`Exception in thread(?: ".*?")? ?|Exception \w+ during processing of request from|Task exception was never retrieved|` + PythonTask.String())
	// Unbuffered Python writes a line in several pieces. handlerDebris matches those of socketserver's heading, and connectionType the
	// exceptions that are still recognized among other pieces. The parenthesis is that of a constructor call in a line of source code.
	handlerDebris  = regexp.MustCompile(`^(?: *(?:-{40}|\('[^']*'(?:, \d+)+\)))+`)
	connectionType = regexp.MustCompile(`(?:raise )?(?:Connection(?:Reset|Refused|Aborted)?Error|BrokenPipeError|TimeoutError|RemoteDisconnected)\(?`)
	// unusualException matches "socket.timeout: " and "PeerDown: ", but not "Warning: ".
	unusualException = regexp.MustCompile(`^(?:[A-Za-z_][\w.$]*\.[\w$]+|(?:[A-Z][a-z]+){2,}): `)
)

// Interrupts reports whether a line of another thread's report arrives before a report is complete. The report may be empty.
func Interrupts(report []string, line string) bool {
	headings := len(threadHeading.FindAllString(line, 2))
	if len(report) == 0 {
		return headings > 1
	}
	if headings == 0 && (!pythonChain.MatchString(line) || groupMargin.MatchString(line)) {
		return false
	}
	e, _ := OfThread(report)
	return e.Message == ""
}

// Add takes the next line of the log. It returns false if the reports have ended before that line.
func (r *Interleaved) Add(line string) bool {
	line = Clean(line)
	links := len(pythonChain.FindAllString(line, -1))
	text, isCause := strings.CutPrefix(threadHeading.ReplaceAllString(line, ""), causedBy)
	if isCause {
		links++
	}
	text = handlerDebris.ReplaceAllString(text, "")
	threads := len(threadHeading.FindAllString(line, -1))
	trailing := threads == 0 && (text == "" || indented(text))
	if r.idle > maxIdleLines || r.complete() && links == 0 && !trailing {
		return false
	}
	r.java = r.java || JavaThread.MatchString(line)
	r.threads += threads
	r.links += links
	r.tracebacks += strings.Count(line, Traceback)
	r.idle++
	messages := r.messagesIn(text)
	for _, message := range messages {
		r.exceptions = append(r.exceptions, Exception{Message: message, Stack: r.frames})
	}
	if indented(text) {
		r.addFrame(text)
	}
	if threads > 0 || len(messages) > 0 || indented(text) {
		r.idle = 0
	}
	return true
}

func (r *Interleaved) complete() bool {
	return r.threads > 0 && len(r.exceptions) >= max(r.threads+r.links, r.tracebacks)
}

// messagesIn returns the messages of the exceptions in a line.
func (r *Interleaved) messagesIn(text string) []string {
	if strings.HasPrefix(text, "future: ") { // asyncio's description of the task
		return nil
	}
	text = strings.TrimPrefix(text, " ")
	types := slices.DeleteFunc(connectionType.FindAllString(text, -1), func(name string) bool { return strings.ContainsAny(name, " (") })
	if len(types) < 2 && (usualException.MatchString(text) || unusualException.MatchString(text)) {
		return []string{text}
	}
	return types
}

// addFrame keeps a line of a stack. Java prints those after the message, and Python before it.
func (r *Interleaved) addFrame(line string) {
	if !r.java {
		r.frames = append([]string{line}, r.frames[:min(len(r.frames), maxStackLines)]...)
	} else if n := len(r.exceptions); n > 0 && len(r.exceptions[n-1].Stack) < maxStackLines {
		r.exceptions[n-1].Stack = append(slices.Clip(r.exceptions[n-1].Stack), line)
	}
}

// Report returns one report that stands for all, given their first line. It has a failure if one has certainly ended a thread, a
// disconnect if those explain all threads, and otherwise no exception.
func (r *Interleaved) Report(first string) []string {
	e := r.decisive()
	if m := JavaThread.FindStringSubmatch(first); m != nil {
		return append([]string{strings.TrimSuffix(first, m[1]) + e.Message}, e.Stack...)
	}
	if e.Message == "" {
		return []string{first}
	}
	var stack []string
	if endOfInput.MatchString(e.Message) { // other exceptions do without frames that may be another thread's
		stack = slices.Clone(e.Stack)
		slices.Reverse(stack)
	}
	return slices.Concat([]string{first, Traceback}, stack, []string{e.Message})
}

// strippedOSError matches an error that was separated from the text that says what it is about.
var strippedOSError = regexp.MustCompile(`^(?:OSError|urllib\.error\.URLError)(?::?$|: [^\[<])`)

func (r *Interleaved) decisive() Exception {
	byKind := map[Kind][]Exception{}
	for _, e := range r.exceptions {
		kind := e.Kind()
		if kind == Failure && strippedOSError.MatchString(e.Message) {
			kind = Unclear
		}
		byKind[kind] = append(byKind[kind], e)
	}
	failures := byKind[Failure]
	bug := slices.IndexFunc(failures, func(e Exception) bool { return IsProgrammingError(e.Message) })
	// So many exceptions are wrappers, or were caught and logged.
	surplus := max(r.links, max(len(r.exceptions), r.tracebacks)-r.threads)
	onlyWrappers := bug < 0 && len(failures)+len(byKind[Unclear]) <= r.links
	switch {
	case len(failures) > surplus:
		return failures[max(0, bug)]
	case r.complete() && onlyWrappers:
		return byKind[Disconnect][0]
	}
	return Exception{}
}
