// Package lastwords finds out from a member's log why it crashed.
//
// It understands the output of the Go runtime, the usual Go loggers (zap, slog, logrus, zerolog, capnslog, hclog, klog, NATS, and
// the standard one), and uncaught errors of Rust, Java, and Python. Of any other log, it takes the last line.
package lastwords

import (
	"slices"
	"strings"
	"unicode/utf8"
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
}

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
	crash := lines[at:]
	if isTraceback(crash[0]) {
		return ofTraceback(crash)
	}
	crash = crash[:min(len(crash), stackLines)]
	frames, _ := stack(crash)
	rival, _ := rivalIn(crash)
	return Words{Message: clip(message(crash), messageBytes), Frames: frames, Rival: rival}
}

// Excerpt returns the part of a log's last lines that is worth keeping: the errors just before the crash, its message, and its top
// frames. If there is no crash, it returns the last few lines. Of finds the same words in the excerpt as in all lines.
func Excerpt(lines []string) []string {
	plain := make([]string, len(lines))
	for i, line := range lines {
		plain[i] = clean(line)
	}
	at, crashed := find(plain)
	if !crashed {
		return slices.Clone(lines[max(0, len(lines)-nearby):])
	}
	from := at
	for from > max(0, at-shortest) && mayExplain(plain[from-1]) {
		from--
	}
	_, length := stack(plain[at:min(len(plain), at+stackLines)])
	if isTraceback(plain[at]) {
		length = tracebackLength(plain[at:])
	} else if rival, both := rivalIn(plain[at:min(len(plain), at+stackLines)]); rival != "" {
		length = both
	}
	return slices.Clone(lines[from:min(len(lines), at+max(length, shortest))])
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
	if at = lastIndex(lines, endsThread); at >= 0 && countLogged(lines[at:]) <= nearby {
		return at, true
	}
	from := max(0, len(lines)-nearby)
	if at = lastIndex(lines[from:], func(line string) bool { return parse(line).level == "error" }); at >= 0 {
		return from + at, false
	}
	if at = lastIndex(lines[from:], func(line string) bool { return line != "" && !isRemark(line) }); at < 0 || parse(lines[from+at]).level != "" {
		return -1, false // routine messages differ from one exit to the next, and don't explain it
	}
	return from + at, false
}

// beginning returns the first line of the crash that the given line reports. Loggers write a message before they panic with it, and
// one fatal error often causes another.
func beginning(lines []string, at int) int {
	for i := at - 1; i >= max(0, at-stackLines) && !goroutineHeader.MatchString(lines[i]); i-- {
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
		plain = append(plain, clean(line))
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
