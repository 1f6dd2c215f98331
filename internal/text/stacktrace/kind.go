package stacktrace

import "regexp"

// Kind is what an exception says about the program. A greater one is more serious.
type Kind int

// The kinds of exceptions.
const (
	Disconnect Kind = iota - 1 // a connection broke, or the thread was told to stop
	Unclear                    // the report can't be read, or doesn't say whether a connection or a file ended early
	Failure                    // anything else
)

var (
	// programmingError matches exceptions that are bugs whatever their text says, even in code that handles a broken connection.
	programmingError = regexp.MustCompile(`^(?:[\w$]+\.)*(?:(?:Assertion|Attribute|Index|Key|Name|Reference|Type|UnboundLocal|ZeroDivision)Error|` +
		`(?:NullPointer|ClassCast|Arithmetic|ConcurrentModification|\w*OutOfBounds)Exception)\b|^assertion `)
	connectionError = regexp.MustCompile(`(?i)Connection ?(?:Reset|Refused|Aborted|Closed|Error|Lost)|Broken ?Pipe|Socket(?:Timeout)?Exception|` +
		`Connect(?:Timeout)?Exception|NoRouteToHost|ClosedChannel|AsynchronousClose|SSLEOFError|IncompleteRead|RemoteDisconnected|` +
		`TimeoutError|timed out|(?:Network|Host) is unreachable|No route to host|not connected|\bE(?:CONNRESET|CONNREFUSED|PIPE)\b`)
	shutdownError = regexp.MustCompile(`InterruptedException|RejectedExecution|after (?:interpreter )?shutdown|` +
		`^KeyboardInterrupt|CancelledError|Event loop stopped`)
	// rustConnectionError only matches a std::io::Error, because the rest of a panic's message is free text.
	rustConnectionError = regexp.MustCompile(`(?:kind: |Kind\()(?:BrokenPipe|Connection(?:Reset|Refused|Aborted)|NotConnected|TimedOut|\w+Unreachable)|` +
		`(?:Broken pipe|Connection [a-z ]+|not connected|is unreachable|No route to host) \(os error \d+\)`)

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
	case programmingError.MatchString(e.Message):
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
