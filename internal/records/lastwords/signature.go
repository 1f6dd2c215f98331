package lastwords

import (
	"regexp"
	"strings"
)

// Signature identifies the bug behind a crash, in words that can serve as its title. It is the message without what differs between
// two crashes of one bug, and with the top frame if many bugs would give that message. It is "" if the member said nothing.
func (w Words) Signature() string {
	if w.Rival != "" && len(w.Frames) > 0 { // either access may come first
		a, b := closure.ReplaceAllString(w.Frames[0], ""), closure.ReplaceAllString(w.Rival, "")
		if a != b {
			return w.Message + " between " + min(a, b) + " and " + max(a, b)
		}
	}
	text := w.Message
	if !strings.HasPrefix(text, "Assertion `") { // its condition is source code
		for _, v := range varying {
			text = v.pattern.ReplaceAllString(text, v.with)
		}
	}
	text = clip(text, signatureBytes)
	if place := w.Place(); place != "" && saysLittle(text) {
		text = strings.TrimSpace(text + " in " + closure.ReplaceAllString(place, ""))
	}
	return text
}

// Place returns the top frame, or else the file, or "". It has no line number, because that differs between two builds with one bug.
func (w Words) Place() string {
	if len(w.Frames) > 0 {
		return w.Frames[0]
	}
	return w.File
}

const signatureBytes = 160

// varying lists the parts of a message that differ between crashes, in the order in which they are replaced.
var varying = []struct {
	pattern *regexp.Regexp
	with    string
}{
	{regexp.MustCompile(`"(?:[^"\\]|\\.)*(?:"|$)`), "…"},
	{regexp.MustCompile(`\B'[^']*'\B`), "…"},
	{regexp.MustCompile(`\{.*\}`), "{…}"},
	{regexp.MustCompile(`\(hex\)\w*`), "…"},                                         // bbolt's keys
	{regexp.MustCompile(`\b[a-z]+://[^\s,)\]]*[^\s,:)\]]`), "…"},                    // URLs
	{regexp.MustCompile(`\[[0-9a-f:]*:[0-9a-f:]*\]:\d+|\b[a-z][\w.-]*:\d+\b`), "…"}, // hosts with ports, and files with lines
	// Paths begin with a slash, have two, or end with an extension. "input/output error" has none of these.
	{regexp.MustCompile(`\B\.{0,2}/[\w.@/-]*\w|[\w.@-]+/[\w.@-]+/[\w.@/-]*\w|[\w.@-]+/[\w@-]+\.\w+`), "…"},
	{regexp.MustCompile(`\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b`), "…"},
	// Numbers with their units, hexadecimal IDs, members' names, and long random IDs. Words such as "v3" and "crc32" stay.
	{regexp.MustCompile(`(?:\B-)?\b(?:\d[\wµ]*|[a-f]+\d[0-9a-f]*|[a-f]{8,}|n\d+|[A-Z0-9]{16,})\b`), "…"},
	{regexp.MustCompile(`…(?:(?:[-.:+>]*|,? )…)+`), "…"},
}

var (
	// generic matches messages of runtimes and standard libraries, which don't depend on the code that made the mistake.
	generic = regexp.MustCompile(`^(?:runtime error|runtime:|sync:|reflect|interface conversion|concurrent map|assignment to entry in nil map|` +
		`(?:send on|close of) (?:closed|nil) channel|unexpected (?:fault address|signal)|SIG[A-Z]+:|` +
		"called `|index out of bounds|attempt to |internal error: entered unreachable|[Aa]ssertion `|" +
		`java\.|[\w.$]+(?:Error|Exception)\b|Error: |std::|\w+Sanitizer: |Fatal Python error|terminate called|\w+\(\): |double free|corrupted (?:size|double-linked) |\*\*\* )`)
	// closure matches the numbers of function literals, which change when code is added before them.
	closure = regexp.MustCompile(`(?:\.(?:func|gowrap|deferwrap)?\d+)+$|(?:::\{\{closure\}\})+$`)
	word    = regexp.MustCompile(`\pL+`)
)

// saysLittle reports whether a message alone can't tell two bugs apart.
func saysLittle(text string) bool {
	return generic.MatchString(text) || len(word.FindAllString(text, 4)) < 4
}
