package exchange

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// node is a form of EDN, the notation of Clojure's data (github.com/edn-format/edn).
type node struct {
	kind  byte // 'n'il, 'b'ool, 'i'nteger, 'f'loat, 's'tring, 'k'eyword, s'y'mbol, 'l'ist (also vector), se't', 'm'ap; 0 = nothing
	text  string
	items []node // of a map: key, value, key, value …
	line  int    // where a collection begins
}

// get returns the value of a name in a map, or the zero node if there is none. Tools differ in the case of their members' names.
func (n node) get(name string) node {
	for i := 0; i+1 < len(n.items) && n.kind == 'm'; i += 2 {
		if key := &n.items[i]; len(key.text) == len(name) && (key.kind == 'k' || key.kind == 's') && strings.EqualFold(key.text, name) {
			return n.items[i+1]
		}
	}
	return node{}
}

// placed says where in the input something is wrong.
type placed struct {
	line    int
	message string
}

func (e *placed) Error() string { return fmt.Sprintf("line %d: %s", e.line, e.message) }

// ednReader reads forms one after the other. The first error sticks.
type ednReader struct {
	text  string
	at    int
	depth int
	err   *placed
	ended bool // the error is that the text ends
	open  bool // the error is that a string doesn't end

	pending []node // the items of the collections that are open, so that each gets its list in one allocation

	newlines, counted int // how many newlines there are before an offset
}

// line is the number of the line that the reader is on.
func (r *ednReader) line() int {
	if at := min(r.at, len(r.text)); at > r.counted {
		r.newlines, r.counted = r.newlines+strings.Count(r.text[r.counted:at], "\n"), at
	}
	return 1 + r.newlines
}

// deepestForm bounds how far forms nest.
const deepestForm = 100

func (r *ednReader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = &placed{r.line(), fmt.Sprintf(format, args...)}
		r.ended, r.at = r.at >= len(r.text), len(r.text)
	}
}

// noBreakSpace is what a space may become when text is copied from a page.
const noBreakSpace = "\u00a0"

// space skips spaces, commas, comments and discarded forms.
func (r *ednReader) space() {
	for r.at < len(r.text) {
		switch c := r.text[r.at]; {
		case c == ' ' || c == '\n' || c == '\t' || c == '\r' || c == ',':
			r.at++
		case c != ';' && c != '#' && c != noBreakSpace[0]:
			return
		case strings.HasPrefix(r.text[r.at:], noBreakSpace):
			r.at += len(noBreakSpace)
		case c == ';', c == '#' && strings.HasPrefix(r.text[r.at:], "# "):
			comment, _, _ := strings.Cut(r.text[r.at:], "\n")
			r.at += len(comment)
		case strings.HasPrefix(r.text[r.at:], "#_"):
			r.at += 2
			r.form()
		default:
			return
		}
	}
}

// next is the next form; false at the end or after an error.
func (r *ednReader) next() (node, bool) {
	r.space()
	if r.at >= len(r.text) {
		return node{}, false
	}
	n := r.form()
	return n, r.err == nil
}

func (r *ednReader) form() node {
	if r.depth++; r.depth > deepestForm {
		r.fail("nested more than %d deep", deepestForm)
	}
	defer func() { r.depth-- }()
	r.space()
	if r.at >= len(r.text) {
		r.fail("unterminated form")
		return node{}
	}
	switch rest := r.text[r.at:]; {
	case rest[0] == '(':
		return node{kind: 'l', line: r.line(), items: r.items(1, ')')}
	case rest[0] == '[':
		return node{kind: 'l', line: r.line(), items: r.items(1, ']')}
	case strings.HasPrefix(rest, "#{"):
		return node{kind: 't', line: r.line(), items: r.items(2, '}')}
	case strings.HasPrefix(rest, "##"): // ##Inf, ##-Inf, ##NaN
		r.at += 2
		return node{kind: 'f', text: r.word()}
	case rest[0] == '{':
		return r.mapping()
	case rest[0] == '"':
		return r.quoted()
	case rest[0] == '#': // a tag says how to read the form that follows; the form says enough
		r.at++
		r.word()
		return r.form()
	}
	return r.atom()
}

func (r *ednReader) items(open int, end byte) []node {
	r.at += open
	first := len(r.pending)
	for r.space(); r.at < len(r.text) && r.text[r.at] != end; r.space() {
		item := r.form()
		r.pending = append(r.pending, item)
	}
	if r.at < len(r.text) {
		r.at++
	} else {
		r.fail("missing closing %q", end)
	}
	items := append([]node(nil), r.pending[first:]...)
	r.pending = r.pending[:first]
	return items
}

func (r *ednReader) mapping() node {
	n := node{kind: 'm', line: r.line()}
	n.items = r.items(1, '}')
	if len(n.items)%2 == 1 {
		r.at-- // at its brace: the text isn't cut off
		r.fail("a map with a key that has no value")
		r.at = len(r.text)
	}
	return n
}

// unquote is quick for the usual string, which has no escapes, or only those of quotes.
func unquote(literal string) (string, error) {
	text := literal[1 : len(literal)-1]
	if !strings.Contains(text, `\\`) {
		text = strings.ReplaceAll(text, `\"`, `"`)
	}
	if !strings.Contains(text, `\`) && utf8.ValidString(text) {
		return text, nil
	}
	return strconv.Unquote(lineBreaks.Replace(literal))
}

// lineBreaks escapes what Clojure's strings may hold, and Go's may not.
var lineBreaks = strings.NewReplacer("\n", `\n`, "\r", `\r`)

func (r *ednReader) quoted() node {
	start, end := r.at, closingQuote(r.text, r.at)
	if end >= len(r.text) {
		r.open = r.open || r.err == nil
		r.fail("unterminated string")
		r.ended = r.ended || r.open && !strings.Contains(strings.TrimSpace(r.text[start:]), "\n")
		return node{}
	}
	literal := r.text[r.at : end+1]
	text, err := unquote(literal)
	if err != nil {
		r.fail("bad string %s", literal)
	}
	r.at = end + 1
	return node{kind: 's', text: text}
}

// closingQuote returns where the string that begins at an offset ends, or the length of the text if it doesn't.
func closingQuote(text string, start int) int {
	for end := start + 1; ; end++ {
		next := strings.IndexByte(text[end:], '"')
		if next < 0 {
			return len(text)
		}
		end += next
		backslashes := end - len(strings.TrimRight(text[:end], `\`))
		if backslashes%2 == 0 {
			return end
		}
	}
}

// word reads up to the next space or bracket.
func (r *ednReader) word() string {
	start := r.at
	for r.at < len(r.text) && !endsWord(r.text[r.at:]) {
		r.at++
	}
	return r.text[start:r.at]
}

func endsWord(rest string) bool {
	switch rest[0] {
	case ' ', '\n', '\t', '\r', ',', ';', '(', ')', '[', ']', '{', '}', '"':
		return true
	}
	return rest[0] == noBreakSpace[0] && strings.HasPrefix(rest, noBreakSpace)
}

func (r *ednReader) atom() node {
	if r.text[r.at] == '\\' { // a character
		_, size := utf8.DecodeRuneInString(r.text[r.at+1:])
		start := r.at + 1
		r.at += 1 + size
		r.word()
		return node{kind: 's', text: r.text[start:r.at]}
	}
	word := r.word()
	switch {
	case word == "":
		r.fail("unexpected %q", r.text[r.at])
		return node{}
	case word == "nil":
		return node{kind: 'n'}
	case word == "true" || word == "false":
		return node{kind: 'b', text: word}
	case word[0] == ':':
		return node{kind: 'k', text: word[1:]}
	}
	return numeral(word)
}
