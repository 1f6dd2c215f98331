// Package lastwords finds out from a member's log why it crashed.
//
// It understands the output of the Go runtime, the usual Go loggers (zap, slog, logrus, zerolog, capnslog, hclog, klog, NATS, and
// the standard one), and panics of Rust. It also knows the assertions, signals, and sanitizers of C and C++, the crash reports of Redis, and
// uncaught exceptions of C++, Java, Python, and Node.js. Of any other log, it takes the last line.
package lastwords

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/whitewater-kv/whitewater/internal/text/stacktrace"
)

// Words are what a member said when it crashed.
type Words struct {
	// Message is its own message and the error that it logged with it, without the timestamp and the level. "" = it said nothing.
	Message string
	// Frames are the innermost functions on the stack, such as "auth.(*authStore).isOpPermitted", without those of the runtime and of
	// loggers. There are at most five.
	Frames []string
	// Rival is the innermost function of the other access, if the words report a data race.
	Rival string
	// File is the source file that the message names, without its directory. It stands in for the frames if there are none.
	File string
}

// ReportLines is how many lines of a crash's report are read at most. Python prints the message last, after a chain of tracebacks.
const ReportLines = 300

const (
	maxFrames    = 5
	messageBytes = 500
	// stackLines is how many lines after the beginning of a crash are searched for its frames. A frame takes two, the first few
	// belong to the runtime or a logger, and other goroutines may log in between.
	stackLines = 60
	// nearby is how many lines may lie between two messages about the same crash, or follow the error that made a process exit.
	nearby = 10
	// shortest is how many lines an excerpt has at least, and how many errors before the crash it has at most.
	shortest = 3
)

// Of returns the last words in the last lines of a log. If these report no crash, it takes the last error, or else the last line,
// unless that is a routine message.
func Of(lines []string) Words {
	lines = cleaned(lines)
	at, _ := find(lines)
	if at < 0 {
		return Words{}
	}
	w, _ := readReport(lines[at:])
	return w
}

// Report returns the lines of the crash that begins in the first one, up to its top frames, whatever the member has logged after it.
func Report(lines []string) []string {
	_, length := readReport(stacktrace.CleanAll(lines))
	return slices.Clone(lines[:length])
}

// readReport returns the words of the crash that begins in the first line, and the number of lines that have them.
func readReport(crash []string) (Words, int) {
	if f := formOf(crash...); f != nil {
		return f.words(crash)
	}
	crash = crash[:min(len(crash), stackLines)]
	frames, length := stack(crash)
	w := Words{Message: clip(message(crash), messageBytes), Frames: frames}
	if rival, both := rivalIn(crash); rival != "" {
		w.Rival, length = rival, both
	}
	if m := rustFile.FindStringSubmatch(crash[0]); m != nil && isRustPanic(crash[0]) {
		w.File = m[1]
	}
	return w, min(len(crash), max(length, shortest))
}

// Excerpt returns the part of a log's last lines that is worth keeping: the errors just before the crash, its message, and its top
// frames. If there is no crash, it returns the last few lines. Of finds the same words in the excerpt as in all lines.
func Excerpt(lines []string) []string {
	plain := stacktrace.CleanAll(lines)
	at, crashed := find(plain)
	if !crashed {
		end := len(withoutUsage(plain))
		return slices.Clone(lines[max(0, end-nearby):end])
	}
	from := at
	for from > max(0, at-shortest) && mayExplain(plain[from-1]) {
		from--
	}
	_, length := readReport(plain[at:])
	return slices.Clone(lines[from : at+length])
}

// mayExplain reports whether a line just before a crash may give its cause, such as "runtime: failed to create new OS thread".
func mayExplain(line string) bool {
	return strings.HasPrefix(line, "runtime") || parse(line).level == "error"
}

// find returns the line in which the last words begin, or -1, and whether that line reports a crash.
func find(lines []string) (at int, crashed bool) {
	if at = lastIndex(lines, endsProcess); at >= 0 {
		return beginning(lines, at), true
	}
	// A process can outlive an error in one thread, so that is the reason for its exit only if little else follows.
	if at = lastSurvivable(lines); at >= 0 && countLogged(lines[at:]) <= nearby {
		return at, true
	}
	lines = withoutUsage(lines)
	from := max(0, len(lines)-nearby)
	if at = lastIndex(lines[from:], func(line string) bool { return parse(line).level == "error" }); at >= 0 {
		return from + at, false
	}
	if at = lastIndex(lines[from:], givesUp.MatchString); at >= 0 {
		return from + at, false
	}
	if at = lastIndex(lines[from:], func(line string) bool { return line != "" && !isRemark(line) }); at < 0 || parse(lines[from+at]).level != "" {
		return -1, false // routine messages differ from one exit to the next, and don't explain it
	}
	return from + at, false
}

// givesUp matches a line with which a server announces its exit, if its log has no level for errors.
var givesUp = regexp.MustCompile(`(?i)\b(aborting|unrecoverable)\b`)

// lastSurvivable returns the first line of the last report that a process may have survived, or -1. It prefers a recent one of the
// main thread, because other threads often die while the process exits.
func lastSurvivable(lines []string) int {
	at, ofMain := -1, -1
	for i := 0; i < len(lines); i++ {
		if f := formOf(lines[i:]...); f != nil {
			w, length := f.words(lines[i:])
			if _, uncaught := stacktrace.OfMain(lines[i:min(len(lines), i+length)]); uncaught && w.Message != unreadable {
				ofMain = i
			}
			at, i = i, i+length-1 // its later lines may look like the beginning of another one
		} else if endsThread(lines[i]) {
			at = i
		}
	}
	if ofMain >= 0 && countLogged(lines[ofMain:]) <= nearby {
		return ofMain
	}
	return at
}

// beginning returns the first line of the crash that the given line reports. Loggers write a message before they panic with it, and
// one fatal error often causes another.
func beginning(lines []string, at int) int {
	for i := at - 1; i >= max(0, at-stackLines) && !goroutineHeader.MatchString(lines[i]); i-- {
		if StandsAlone(lines[at]) {
			break
		}
		if endsProcess(lines[i]) && (at-i <= nearby || strings.Contains(lines[at], parse(lines[i]).message)) {
			at = i
		}
	}
	return at
}

// countLogged returns the number of lines that a logger wrote.
func countLogged(lines []string) (n int) {
	for _, line := range lines {
		if parse(line).level != "" {
			n++
		}
	}
	return n
}

// isRemark reports whether a line was added after the member's own output, by Whitewater or by "go run".
func isRemark(line string) bool {
	return strings.HasPrefix(line, "whitewater: ") || strings.HasPrefix(line, "exit status ")
}

func lastIndex(lines []string, match func(string) bool) int {
	for i, line := range slices.Backward(lines) {
		if match(line) {
			return i
		}
	}
	return -1
}

// cleaned returns the lines without colors. An element may hold several lines.
func cleaned(lines []string) (plain []string) {
	for line := range strings.Lines(strings.Join(lines, "\n")) {
		plain = append(plain, stacktrace.Clean(line))
	}
	return plain
}

// clip shortens a text to the given number of bytes, and adds an ellipsis.
func clip(text string, bytes int) string {
	if len(text) <= bytes {
		return text
	}
	for bytes > 0 && !utf8.RuneStart(text[bytes]) {
		bytes--
	}
	return text[:bytes] + "…"
}
