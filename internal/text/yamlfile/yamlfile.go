// Package yamlfile has what all readers of YAML files share, apart from the parser.
package yamlfile

import (
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
)

// HasExtension reports whether a path ends in .yaml or .yml, in any case.
func HasExtension(path string) bool {
	extension := strings.ToLower(filepath.Ext(path))
	return extension == ".yaml" || extension == ".yml"
}

var (
	parserError = regexp.MustCompile(`^yaml: (?:line (\d+): )?(.*)`)
	// tabIndent matches a tab in a line's indentation, or after the dash of a list item.
	tabIndent = regexp.MustCompile(`^[ -]*\t`)
)

const badCharacter = "cannot start any token"

// Explain returns the line, starting at 1, and the message for a syntax error in a decoded text. It replaces the parser's message with a
// remedy if the cause is the encoding, a Markdown fence, a tab, or a value that needs quotes.
func Explain(text string, err error) (line int, message string) {
	if plaintext.StartsWithZero([]byte(text)) {
		return 1, plaintext.ErrEncoding.Error()
	}
	line, message = 1, err.Error()
	m := parserError.FindStringSubmatch(message)
	if m == nil {
		return line, message
	}
	if message = m[2]; m[1] != "" {
		line, _ = strconv.Atoi(m[1])
	}
	lines := strings.Split(text, "\n")
	line = min(line, len(lines))
	if at := fenceIn(lines, line); at > 0 {
		return at, "this line is a Markdown code fence: remove the fences, and any text outside of them"
	}
	const tabs = "this line is indented with a tab, which YAML doesn't allow: replace the tabs with spaces"
	switch {
	case strings.Contains(message, "tab character"): // the parser names the line in which the value before the tab begins
		if at := slices.IndexFunc(lines[line-1:], tabIndent.MatchString); at >= 0 {
			return line + at, tabs
		}
	case !strings.Contains(message, badCharacter):
	case tabIndent.MatchString(lines[line-1]):
		return line, tabs
	case strings.ContainsAny(lines[line-1], "@`%"):
		return line, "a value that starts with @, `, or % must be in quotes"
	}
	return line, message
}

// fenceIn returns the number of the first line with a Markdown fence, or 0. An indented fence may be part of a block of text, so it only
// counts in the line of the error.
func fenceIn(lines []string, errorLine int) int {
	for i, line := range lines {
		if i+1 == errorLine {
			line = strings.TrimSpace(line)
		}
		if strings.HasPrefix(line, "```") || strings.HasPrefix(line, "~~~") {
			return i + 1
		}
	}
	return 0
}
