package stacktrace

import (
	"regexp"
	"slices"
	"strings"
)

// programmingError matches the messages and exit statuses that are bugs whatever led to them. A bus error isn't among them, because that is
// also how a memory-mapped file reports an I/O error.
var programmingError = regexp.MustCompile(strings.Join([]string{
	// Python, JavaScript, and Java, whose wrappers repeat the type of their cause
	`^(?:[\w$.]+Exception: )*(?:[\w$]+\.)*(?:Assertion|Attribute|Index|Key|Name|Reference|Type|UnboundLocal|ZeroDivision)Error\b`,
	`^(?:[\w$.]+Exception: )*(?:[\w$]+\.)*(?:NullPointer|ClassCast|Arithmetic|ConcurrentModification|\w*OutOfBounds)Exception\b`,
	// Go
	`runtime error: `,
	`^(?:interface conversion|assignment to entry in nil map|(?:close of|send on) (?:closed|nil) channel|concurrent map |all goroutines are asleep)`,
	`^sync: (?:negative WaitGroup counter|\w*[uU]nlock of unlocked)`,
	// Rust
	`^(?:assertion |index out of bounds|range (?:start|end) index|attempt to (?:divide by zero|.* with overflow)|already (?:mutably )?borrowed)`,
	"^(?:called `Option::unwrap\\(\\)` on a `None` value|internal error: entered unreachable code)",
	// C and C++
	"^Assertion `",
	`^terminate called .*std::(?:out_of_range|logic_error|bad_optional_access)`,
	`^(?:(?:free|malloc|realloc|munmap_chunk|malloc_consolidate)\(\): |double free or corruption|corrupted (?:size vs|double-linked))`,
	`^\*\*\* (?:stack smashing|buffer overflow) detected`,
	`^\w*AddressSanitizer: (?:SEGV|FPE|heap-|stack-|global-|attempting)`,
	// signals, as runtimes and exit statuses name them
	`^(?:signal )?SIG(?:SEGV|FPE|ILL)\b`,
	`^(?:signal|Fatal Python error): (?i:segmentation fault|floating.point exception|illegal instruction)`,
}, "|"))

// IsProgrammingError reports whether the message of a crash or an exit status shows a mistake in the program, such as a nil pointer
// dereference, an index out of range, or a failed assertion. It is the one definition for all languages and signals.
func IsProgrammingError(message string) bool { return programmingError.MatchString(message) }

// systemError matches the exceptions that carry an error of the operating system.
var systemError = regexp.MustCompile(`\[Errno \d+\]|IOException`)

// IsProgrammingError reports whether the exception is a programming error, or wraps one. A system call that fails while a missing key is
// being handled doesn't wrap that.
func (e Exception) IsProgrammingError() bool {
	wrapsOne := e.Cause != nil && !systemError.MatchString(e.Message) && e.Cause.IsProgrammingError()
	return IsProgrammingError(e.Message) || wrapsOne
}

// InGoRuntime reports whether the lines show a segmentation fault in Go's own runtime, which can follow a failed allocation. One in the
// program is reported as a panic, or as part of a cgo call.
func InGoRuntime(lines []string) bool {
	has := func(prefix string) bool {
		return slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, prefix) })
	}
	return has("SIGSEGV: ") && has("runtime.") && !has("signal arrived during cgo execution")
}
