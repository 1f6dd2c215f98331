package secrets

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

const (
	// minBytes is the length below which a value would also be found where it isn't meant.
	minBytes = 6
	// prefixLength is how many characters identify a secret whose end a server has cut off.
	prefixLength = 12
)

// Redactor removes secrets from texts that Whitewater doesn't control, such as a response that echoes its request.
type Redactor []redaction

type redaction struct {
	pattern     *regexp.Regexp
	placeholder string
}

// Redactor returns one that recognizes the values as they are, in hex, and in base64, with any mix of JSON, URL, HTML, and C escapes.
func (all Values) Redactor() (r Redactor) {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		value, placeholder := all[name], "{env."+name+"}"
		r = r.With(value, placeholder)
		if !strings.Contains(value, "\n") {
			continue
		}
		for line := range strings.Lines(value) { // logs are redacted line by line
			r = r.With(strings.TrimSpace(line), placeholder)
		}
	}
	return r
}

// With returns a Redactor that also replaces one more value.
func (r Redactor) With(value, placeholder string) Redactor {
	if len(value) < minBytes {
		return r
	}
	r = slices.Clip(r)
	for _, encoded := range encodings(value) {
		r = append(r, redaction{patternFor(encoded), placeholder})
	}
	return r
}

// Redact replaces each secret in a text with its placeholder. Secrets can share a prefix, so all are located before any is replaced.
func (r Redactor) Redact(text string) string {
	if len(r) == 0 {
		return text
	}
	type match struct {
		start, end  int
		placeholder string
	}
	var matches []match
	for _, secret := range r {
		for _, at := range secret.pattern.FindAllStringIndex(text, -1) {
			matches = append(matches, match{at[0], at[1], secret.placeholder})
		}
	}
	slices.SortStableFunc(matches, func(a, b match) int { return cmp.Or(a.start-b.start, b.end-a.end) })
	var redacted strings.Builder
	done := 0
	for _, m := range matches {
		if m.start >= done {
			redacted.WriteString(text[done:m.start] + m.placeholder)
		}
		done = max(done, m.end)
	}
	return redacted.String() + text[done:]
}

// RedactLines redacts lines in place, and returns them.
func (r Redactor) RedactLines(lines []string) []string {
	for i := range lines {
		lines[i] = r.Redact(lines[i])
	}
	return lines
}

// encodings includes the three ways in which a value can be aligned within a longer base64 text.
func encodings(value string) []string {
	digits := hex.EncodeToString([]byte(value))
	all := []string{value, digits, strings.ToUpper(digits)}
	for _, encoding := range []*base64.Encoding{base64.StdEncoding, base64.URLEncoding} {
		all = append(all, encoding.EncodeToString([]byte(value)))
		for offset := range 3 {
			shifted := append(make([]byte, offset), value...)
			first, end := (8*offset+5)/6, 8*len(shifted)/6 // the characters that depend on the value alone
			all = append(all, encoding.EncodeToString(shifted)[first:end])
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func patternFor(text string) *regexp.Regexp {
	var pattern strings.Builder
	for i, character := range strings.Split(text, "") {
		pattern.WriteString(spellings(character))
		if i >= prefixLength {
			pattern.WriteByte('?')
		}
	}
	compiled := regexp.MustCompile(pattern.String())
	compiled.Longest()
	return compiled
}

// spellings returns a pattern for one character, even if it was escaped several times. Encoders disagree on which characters they
// escape, but all of them leave ASCII letters and digits alone.
func spellings(character string) string {
	c, _ := utf8.DecodeRuneInString(character)
	if c < utf8.RuneSelf && (unicode.IsLetter(c) || unicode.IsDigit(c)) {
		return character
	}
	var asBytes, asUnits string
	for _, b := range []byte(character) {
		asBytes += fmt.Sprintf(`(?:%%(?:25)*|\\+x)%02x`, b)
	}
	for _, unit := range utf16.AppendRune(nil, c) {
		asUnits += fmt.Sprintf(`\\+u%04x`, unit)
	}
	quoted := strconv.QuoteToASCII(character)
	ways := []string{`\\*` + regexp.QuoteMeta(string(c)), `\\*` + regexp.QuoteMeta(quoted[1:len(quoted)-1]), asBytes, asUnits, `\\*&#?\w+;`}
	if c == ' ' {
		ways = append(ways, `\+`)
	}
	return "(?i:" + strings.Join(ways, "|") + ")"
}
