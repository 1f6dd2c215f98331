package scenarios

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// listedAs returns the allowed word that differs from a word only in case, or else the word.
func listedAs(word string, allowed []string) string {
	at := slices.IndexFunc(allowed, func(other string) bool { return strings.EqualFold(word, other) })
	if at < 0 || slices.Contains(allowed, word) {
		return word
	}
	return allowed[at]
}

// noBreakSpace is what a space may become when text is copied from a page. YAML takes it for a letter.
const noBreakSpace = "\u00a0"

var (
	// lineStart is a line's indentation and dashes, and its key with the spaces around the colon.
	lineStart = regexp.MustCompile(`^[ \x{a0}]*(-[ \x{a0}]+)*([\w.-]+[ \x{a0}]*:[ \x{a0}]+)?`)
	// blockStart is the end of a line after which a block of text follows.
	blockStart = regexp.MustCompile(`(^|[:-] +)[|>][-+0-9]*\s*(#.*)?\s*$`)
)

// plainSpaces replaces no-break spaces in indentation and after keys. Values stay as they are, and so do all places.
func plainSpaces(text string) string {
	if !strings.Contains(text, noBreakSpace) || !utf8.ValidString(text) {
		return text
	}
	var b strings.Builder
	block := -1 // indentation of the line that began the present block of text
	for line := range strings.Lines(text) {
		start := lineStart.FindString(line)
		plain := strings.ReplaceAll(start, noBreakSpace, " ") + line[len(start):]
		depth := len(plain) - len(strings.TrimLeft(plain, " "))
		if block >= 0 && (depth > block || strings.TrimSpace(line) == "") {
			b.WriteString(line)
			continue
		}
		if block = -1; blockStart.MatchString(plain) {
			block = depth
		}
		b.WriteString(plain)
	}
	return b.String()
}

// pointAtSpaces adds to each problem that its line has a no-break space, which looks like any other.
func (p *parser) pointAtSpaces() []Problem {
	problems := slices.Clone(p.problems)
	for i, problem := range problems {
		if problem.Line > len(p.lines) || problem.Line < 1 {
			continue
		}
		if strings.Contains(p.lines[problem.Line-1], noBreakSpace) {
			problems[i].What += "; the line has a no-break space (U+00A0): replace it with an ordinary one"
		}
	}
	return problems
}
