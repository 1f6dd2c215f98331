package stacktrace

import (
	"regexp"
	"slices"
	"strings"
)

// Kind is what an exception says about the program. A greater one is more serious.
type Kind int

// The kinds of exceptions.
const (
	Disconnect Kind = iota - 1 // a connection broke, or the thread was told to stop
	Unclear                    // the report can't be read, or doesn't say whether a connection or a file ended early
	Failure                    // anything else
)

var (
	connectionError = regexp.MustCompile(`(?i)Connection ?(?:Reset|Refused|Aborted|Closed|Error|Lost)|Broken ?Pipe|Socket(?:Timeout)?Exception|` +
		`Connect(?:Timeout)?Exception|NoRouteToHost|ClosedChannel|AsynchronousClose|SSLEOFError|IncompleteRead|RemoteDisconnected|` +
		`TimeoutError|(?:socket\.timeout|URLError|OSError|IOException)\b.*timed out|Connection timed out|` +
		`(?:Network|Host) is unreachable|No route to host|not connected|\bE(?:CONNRESET|CONNREFUSED|PIPE)\b`)
	shutdownError = regexp.MustCompile(`InterruptedException|RejectedExecution|after (?:interpreter )?shutdown|` +
		`^KeyboardInterrupt|CancelledError|Event loop stopped`)
	// rustConnectionError only matches a std::io::Error, because the rest of a panic's message is free text.
	rustConnectionError = regexp.MustCompile(`(?:kind: |Kind\()(?:BrokenPipe|Connection(?:Reset|Refused|Aborted)|NotConnected|TimedOut|\w+Unreachable)|` +
		`(?:Broken pipe|Connection [a-z ]+|not connected|is unreachable|No route to host) \(os error \d+\)`)

	// bareTimeout matches the exception that Python raises for a socket, but also for a future or a lock.
	bareTimeout = regexp.MustCompile(`^(?:\w+\.)*TimeoutError\b`)
	// endOfInput matches errors that a closed connection and a torn file have in common. Only the stack tells them apart.
	endOfInput  = regexp.MustCompile(`EOF(?:Exception|Error)|UnexpectedEof|JSONDecodeError: .*\(char 0\)|Bad file descriptor`)
	networkCode = regexp.MustCompile(`(?i)sock|tcp|recv|receive|accept|conn|client|peer|rfile|makefile|urlopen|request|rpc|handle|serve(?:\b|_)`)
	storageCode = regexp.MustCompile(`(?i)\bopen\(|file|fsync|snapshot|\bwal\b|disk|journal|segment|storage|recover|replay|restore`)
	// framePath matches the parts of a frame that say nothing about what the code does.
	framePath = regexp.MustCompile(`File "(?:.*/)?|[\w.-]*/`)
)

// Kind classifies an exception. A wrapper, such as RuntimeException, has the kind of its cause.
func (e Exception) Kind() Kind {
	switch {
	case e.Message == "":
		return Unclear
	case IsProgrammingError(e.Message):
		return Failure
	case bareTimeout.MatchString(e.Message) && kindOfInput(e.Stack) == Failure:
		return Failure
	case e.namesDisconnect():
		return Disconnect
	case e.Cause != nil && endOfInput.MatchString(e.Cause.Message): // the cause has the more precise stack
		return e.Cause.Kind()
	case endOfInput.MatchString(e.Message):
		return kindOfInput(e.Stack)
	case e.Cause != nil:
		return e.Cause.Kind()
	}
	return Failure
}

// ProvesDisconnect reports whether the report of a thread that died of a Disconnect rules out anything else: the thread handled one
// client's request, its own process told it to stop, or it was using a connection that the other side had closed.
func ProvesDisconnect(lines []string) bool {
	isHandler := func(line string) bool {
		return PythonHandler.MatchString(line) || strings.HasSuffix(line, "client_connected_cb")
	}
	e, _ := OfThread(lines)
	return slices.ContainsFunc(CleanAll(lines), isHandler) || e.Mentions(shutdownError) || e.wasHungUpOn()
}

// closedConnection matches the errors of a connection that was established, and that its other side has closed.
var closedConnection = regexp.MustCompile(`(?i)Connection ?(?:Reset|Aborted|Closed)|Broken ?Pipe|Socket closed|ClosedChannel|AsynchronousClose|` +
	`SSLEOFError|IncompleteRead|RemoteDisconnected|\bE(?:CONNRESET|PIPE)\b`)

// kernelError matches the error numbers that Python and Rust quote, which show that a system call returned the error.
var kernelError = regexp.MustCompile(`\[Errno \d+\]|os error \d+|Os \{ code: \d+`)

func (e Exception) wasHungUpOn() bool {
	var frames []string
	for _, line := range e.Stack {
		frames = append(frames, connectionError.ReplaceAllString(line, "")) // a line that raises the error isn't network code for that
	}
	closed := closedConnection.MatchString(e.Message)
	byKernel := closed && kernelError.MatchString(e.Message)
	inNetworkCode := (closed || endOfInput.MatchString(e.Message)) && kindOfInput(frames) == Disconnect
	return byKernel || inNetworkCode || e.Cause != nil && e.Cause.wasHungUpOn()
}

// Mentions reports whether the message of the exception, or of one of its causes, matches a pattern.
func (e Exception) Mentions(pattern *regexp.Regexp) bool {
	return pattern.MatchString(e.Message) || e.Cause != nil && e.Cause.Mentions(pattern)
}

func (e Exception) namesDisconnect() bool {
	if e.isPanic {
		return rustConnectionError.MatchString(e.Message)
	}
	return connectionError.MatchString(e.Message) || shutdownError.MatchString(e.Message)
}

// kindOfInput decides by the innermost frame that shows what was being read.
func kindOfInput(stack []string) Kind {
	for _, line := range stack {
		switch code := framePath.ReplaceAllString(line, ""); {
		case networkCode.MatchString(code):
			return Disconnect
		case storageCode.MatchString(code):
			return Failure
		}
	}
	return Unclear
}
