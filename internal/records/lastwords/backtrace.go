package lastwords

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/stacktrace"
)

var (
	// symbolFrame is a line of backtrace_symbols: "./kv(append_entry+0x3e)[0x55ca563d2237]". A static function has no name there.
	symbolFrame = regexp.MustCompile(`^(.*)\(([^()+]*)(?:\+0x[0-9a-f]+|\+0)?\) ?\[0x[0-9a-f]+\]$`)
	// crashedThread is the heading of one stack, if Redis prints those of all threads.
	crashedThread = regexp.MustCompile(`^\d+ \S+ \*$`)
	// sanitizerFrame is "#0 0x55e9797de311 in read_entry kv.c:15", or ThreadSanitizer's "#0 campaign kv.c:18 (kv+0x138f)".
	sanitizerFrame = regexp.MustCompile(`^\s+#(\d+) (?:0x[0-9a-f]+ (?:in )?)?(.*)`)
	frameLocation  = regexp.MustCompile(`(?:\s+(?:\([^()]*\+0x[0-9a-f]+\)|\(BuildId: \w+\)|<null>|\S+:\d+|\S*[/.]\S*\w))+$`)
	// systemCode matches the files of the C and C++ libraries and of sanitizers, and systemFunction the functions that only report a crash.
	systemCode     = regexp.MustCompile(`\blib(?:c|pthread|stdc\+\+|gcc_s|[a-z]*san)[.-]|libsanitizer/|compiler-rt/|sysdeps/|\bld-musl|linux-vdso`)
	systemFunction = regexp.MustCompile(`^(?:__|std::|_start$|<null>|(?:abort|raise|gsignal)$|_server(?:Assert|Panic)|RM__Assert$)`)
	templateArgs   = regexp.MustCompile(`<[^<>]*>`)
	mangledPart    = regexp.MustCompile(`^\d{1,3}`)
)

// withBacktrace returns a message with the backtrace that follows it, if there is one.
func withBacktrace(message string, lines []string) (Words, int) {
	functions, length := backtrace(lines)
	frames := named(functions)
	if len(frames) > 0 && functions[0] == "" { // its offset would identify it, but only in one build
		frames[0] = "an unnamed function below " + frames[0]
	}
	return Words{Message: message, Frames: frames}, length
}

func named(functions []string) []string {
	return slices.DeleteFunc(slices.Clone(functions), func(name string) bool { return name == "" })
}

// HasBacktrace reports whether some lines have the output of C's backtrace_symbols, which signal handlers use.
func HasBacktrace(lines []string) bool {
	return slices.ContainsFunc(stacktrace.CleanAll(lines), symbolFrame.MatchString)
}

func beginsBacktrace(lines []string) bool {
	return len(lines) > 0 && strings.HasSuffix(lines[0], "]") && symbolFrame.MatchString(lines[0])
}

// backtraceGap is how many lines may lie between a message and its backtrace.
const backtraceGap = 25

// backtrace returns the program's own functions in the first output of backtrace_symbols, with "" for those without a name, and the number
// of lines up to its end.
func backtrace(lines []string) (functions []string, length int) {
	from := max(0, slices.IndexFunc(lines, crashedThread.MatchString))
	handler := -1 // the number of functions before the first one of the system
	for i := from; i < len(lines); i++ {
		m := symbolFrame.FindStringSubmatch(lines[i])
		if m == nil {
			ended := length > 0 && lines[i] != "" && lines[i] != "Backtrace:"
			if ended || length == 0 && i-from > backtraceGap {
				break
			}
			continue
		}
		length = i + 1
		switch name := demangle(m[2]); {
		case systemCode.MatchString(m[1]) && handler < 0:
			handler = len(functions)
		case !systemCode.MatchString(m[1]) && !systemFunction.MatchString(name):
			functions = append(functions, name)
		}
	}
	// The system calls a signal handler, so the code that crashed follows the system's first frame, unless that frame has started the thread.
	if handler > 0 && len(named(functions[handler:])) > 0 {
		functions = functions[handler:]
	}
	return functions, length
}

// sanitizerStack returns the program's own functions in the stack after the first line, and the number of lines up to the last of them.
func sanitizerStack(lines []string) (frames []string, length int) {
	begun := false
	for i := 1; i < len(lines) && len(frames) < maxFrames; i++ {
		m := sanitizerFrame.FindStringSubmatch(lines[i])
		if m == nil && !begun && i < nearby && !undefinedBehavior.MatchString(lines[i]) {
			continue
		}
		if m == nil || begun && m[1] == "0" {
			break
		}
		begun = true
		name := functionName(frameLocation.ReplaceAllString(m[2], ""))
		if name != "" && !systemCode.MatchString(m[2]) && !systemFunction.MatchString(name) {
			frames, length = append(frames, name), i+1
		}
	}
	return frames, length
}

// functionName returns the name in a declaration of C++: "kv::Log::at" for "Entry kv::Log<Entry>::at(int) const".
func functionName(declaration string) string {
	name := strings.NewReplacer("(anonymous namespace)::", "", "{anonymous}::", "").Replace(declaration)
	if before, _, isOperator := strings.Cut(name, "::operator"); isOperator {
		name = before + "::operator"
	}
	for templateArgs.MatchString(name) {
		name = templateArgs.ReplaceAllString(name, "")
	}
	name, _, _ = strings.Cut(name, "(")
	return strings.TrimLeft(name[strings.LastIndexByte(name, ' ')+1:], "*&")
}

// demangle returns the name in a simple symbol of C++: "kv::Log::at" for "_ZNK2kv3Log2atEi". It returns other symbols as they are.
func demangle(symbol string) string {
	rest, mangled := strings.CutPrefix(symbol, "_Z")
	rest, nested := strings.CutPrefix(rest, "N")
	rest = strings.TrimLeft(rest, "KL")
	if mangled && strings.HasPrefix(rest, "S") {
		return "std::" + rest
	}
	var parts []string
	for mangled && (nested || parts == nil) {
		digits := mangledPart.FindString(rest)
		size, err := strconv.Atoi(digits)
		if err != nil || len(digits)+size > len(rest) {
			break
		}
		parts, rest = append(parts, rest[len(digits):][:size]), rest[len(digits)+size:]
	}
	if parts == nil || strings.HasPrefix(rest, "I") && nested { // the method of a template follows its arguments
		return symbol
	}
	return strings.Join(parts, "::")
}
