package lastwords

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// The first lines of the reports of C and C++.
var (
	glibcAssertion = regexp.MustCompile("\\S+:\\d+: (.+?): Assertion `(.*)' failed\\.$")
	redisAssertion = regexp.MustCompile(`# ==> (\S+):\d+ '(.*)' is not true$`)
	redisPanic     = regexp.MustCompile(`# Guru Meditation: (.*?)(?: #\S+:\d+)?$`)
	redisSignal    = regexp.MustCompile(`# \w+ \S+ crashed by signal: \d+`)
	// panicBanner is a heading, such as "REDIS RAFT PANIC". The message follows it.
	panicBanner = regexp.MustCompile(`^(?:[A-Z]+ )+PANIC$`)
	terminate   = regexp.MustCompile(`^terminate called (?:after throwing an instance of '(.*)'|without an active exception)$`)
	heapError   = regexp.MustCompile(`^((?:free|malloc|realloc|munmap_chunk|malloc_consolidate)\(\): (?:invalid|double|corrupted|unaligned|unsorted) .*|` +
		`double free or corruption \(.*|corrupted (?:size vs\. prev_size|double-linked list).*|\*\*\* (?:stack smashing|buffer overflow) detected \*\*\*.*)`)
	rustAbort = regexp.MustCompile(`^(fatal runtime error: .*)`)
	anyLine   = regexp.MustCompile(``)

	// A sanitizer's message ends where its addresses begin. Leaks at an exit are left out, because servers needn't free their memory then.
	memoryError = regexp.MustCompile(`==\d+==(?:ERROR|WARNING): ((?:Address|HWAddress|Memory|Thread|UndefinedBehavior)Sanitizer: .*?)(?: on | \(|: |$)`)
	threadRace  = regexp.MustCompile(`^WARNING: ThreadSanitizer: (data race)`)
	threadError = regexp.MustCompile(`^WARNING: (ThreadSanitizer: (?:heap-use-after-free|lock-order-inversion|signal-unsafe call|[a-z ]+ mutex))`)
	// undefinedBehavior names the kinds of files, because Go's panics say "runtime error", too. It may begin in mid-line if a
	// script has redirected stderr to a buffered stdout.
	undefinedBehavior = regexp.MustCompile(`([^\s/]+\.(?:c|cc|cpp|cxx|h|hh|hpp|tcc)):\d+(?::\d+)?: runtime error: (.*)`)
)

// assertionMessage words all failed assertions as glibc does.
func assertionMessage(condition string) string { return "Assertion `" + condition + "' failed" }

// readAssertion takes the top frame from the message, because a backtrace has no names for static functions.
func readAssertion(m, lines []string) (Words, int) {
	function := functionName(m[1])
	callers, length := backtrace(lines)
	callers = named(callers)
	callers = callers[slices.Index(callers, function)+1:]
	return Words{Message: assertionMessage(m[2]), Frames: append([]string{function}, callers...)}, length
}

func readRedisAssertion(m, lines []string) (Words, int) {
	w, length := withBacktrace(assertionMessage(m[2]), lines)
	w.File = m[1]
	return w, length
}

func readWithBacktrace(m, lines []string) (Words, int) { return withBacktrace(m[1], lines) }

func readBanner(_, lines []string) (Words, int) {
	for i := 1; i < min(len(lines), nearby); i++ {
		if word.MatchString(lines[i]) {
			w, length := withBacktrace(lines[i], lines)
			return w, max(length, i+1)
		}
	}
	return Words{Message: lines[0]}, 1
}

func readTerminate(m, lines []string) (Words, int) {
	w, length := withBacktrace(cmp.Or(m[1], m[0]), lines)
	if len(lines) > 1 && strings.HasPrefix(lines[1], "  what():") {
		w.Message += ": " + strings.TrimSpace(strings.TrimPrefix(lines[1], "  what():"))
		length = max(length, 2)
	}
	return w, length
}

var (
	signalMention = regexp.MustCompile(`(?i:signal):? (\d+)\b|\b(SIG(?:SEGV|BUS|FPE|ILL|ABRT))\b`)
	signalNames   = map[string]string{"4": "SIGILL", "6": "SIGABRT", "7": "SIGBUS", "8": "SIGFPE", "11": "SIGSEGV"} // as on Linux
)

// readSignal reads what a signal handler writes: one line, and a backtrace.
func readSignal(_, lines []string) (Words, int) {
	message := parse(lines[0]).text()
	if m := signalMention.FindStringSubmatch(message); m != nil {
		message = "signal " + cmp.Or(m[2], signalNames[m[1]], m[1])
	}
	return withBacktrace(message, lines)
}

func readSanitizer(m, lines []string) (Words, int) {
	frames, length := sanitizerStack(lines)
	return Words{Message: m[1], Frames: frames}, length
}

func readRace(m, lines []string) (Words, int) {
	w, length := readSanitizer(m, lines)
	second := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "  Previous ") })
	if second < 0 {
		return w, length
	}
	if frames, rest := sanitizerStack(lines[second:]); len(frames) > 0 && len(w.Frames) > 0 {
		w.Rival, length = frames[0], second+rest
	}
	return w, length
}

// readUndefined reads a report of UndefinedBehaviorSanitizer, which only has a stack with the option print_stacktrace.
func readUndefined(m, lines []string) (Words, int) {
	frames, length := sanitizerStack(lines)
	return Words{Message: "UndefinedBehaviorSanitizer: " + m[2], Frames: frames, File: m[1]}, length
}
