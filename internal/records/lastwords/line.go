package lastwords

import (
	"regexp"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/stacktrace"
)

var (
	warning = regexp.MustCompile(`(?i)\b(?:warn|warning|wrn)\b|^W\d{4} | W \| `)
	// scalar matches a field of a JSON object whose value is a string, a number, or a Boolean.
	scalar = regexp.MustCompile(`"([\w@.-]+)": ?(?:"((?:[^"\\]|\\.)*)"|([\w.+-]+))`)
)

// levelBytes is how far into a line loggers put its level.
const levelBytes = 48

// Plain returns a line of a log for a reader: its message and its fields, without the timestamp, the level, and the caller.
func Plain(line string) string {
	line = stacktrace.Clean(line)
	text := parse(line).text()
	if !strings.HasPrefix(line, `{"`) {
		return text
	}
	for _, m := range scalar.FindAllStringSubmatch(line, -1) {
		switch strings.TrimPrefix(m[1], "@") {
		case "level", "lvl", "severity", "msg", "message", "error", "err", "stacktrace", "stack", "ts", "time", "timestamp", "caller", "logger":
		default:
			if value := strings.ReplaceAll(m[2], `\"`, `"`) + m[3]; value != "" {
				text += " " + m[1] + "=" + value
			}
		}
	}
	return text
}

// Alarming reports whether a line of a log is a warning, an error, or the beginning of a crash.
func Alarming(line string) bool {
	head := stacktrace.Clean(line[:min(len(line), levelBytes)])
	if warning.MatchString(head) || strings.HasPrefix(head, "panic: ") || strings.HasPrefix(head, "fatal error: ") {
		return true
	}
	level := parse(head).level
	return level != "" && level != "info"
}

// Error returns the message of a line that a logger has marked as an error, without what differs from one time to the next. It returns ""
// for other lines.
func Error(line string) string {
	head := strings.ToLower(line[:min(len(line), levelBytes)])
	if !strings.Contains(head, "err") && !strings.HasPrefix(head, "e") && !strings.Contains(head, " e | ") { // that saves parsing most lines
		return ""
	}
	if e := parse(stacktrace.Clean(line)); e.level == "error" {
		return Words{Message: e.text()}.Signature()
	}
	return ""
}
