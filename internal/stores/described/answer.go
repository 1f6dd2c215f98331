package described

import (
	"encoding/json"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Answer is what a member has said, in any protocol.
type Answer struct {
	Status  string // "404", "NotFound", or the first word of a Redis error; "OK" for a success outside of HTTP
	Body    string // a gRPC message is JSON
	Meaning Meaning
	By      history.NodeID // "" = the member that was asked

	headers    http.Header   // nil unless the request has asked for them
	redirect   string        // "redirect to n2"; "" = it isn't one
	refusals   int           // how many connections the member had refused before
	retryAfter time.Duration // how long the member asks us to wait; 0 = it doesn't
	// openEnded says that only the end of the connection marked the end of the body, so a crash may have cut it off.
	openEnded bool
	// isStatus says that the body describes the member, so errors in it aren't about the request.
	isStatus bool

	parsed bool
	json   any
}

// Meaning is what an answer says by the rules of its protocol. A description may overrule that.
type Meaning uint8

// The meanings of answers.
const (
	Doubtful Meaning = iota
	Success
	Absent
	Conflict
	Refusal // the request has no effect
	Misfit  // like Doubtful, but it's probably the request that is wrong
)

// Condition describes answers. All of its fields that are set must hold.
type Condition struct {
	Status string
	Field  string  // the part of a JSON answer that Says and Is are about; alone, it must not be empty, 0, or false
	Says   string  // whole words
	Is     *string // the whole text; a missing field is ""
}

// Conditions hold if one of them does.
type Conditions []Condition

// match returns the condition that holds, or nil. One that names a status comes first.
func (all Conditions) match(a *Answer) (found *Condition) {
	for i := range all {
		if c := &all[i]; (found == nil || found.Status == "") && c.holds(a) {
			found = c
		}
	}
	return found
}

// String returns the condition as a target file would have it.
func (c Condition) String() string {
	var fields []string
	if isNumber(c.Status) {
		fields = append(fields, "status: "+c.Status)
	} else if c.Status != "" {
		fields = append(fields, "status: "+strconv.Quote(c.Status))
	}
	if c.Field != "" {
		fields = append(fields, "field: "+strconv.Quote(c.Field))
	}
	if c.Says != "" {
		fields = append(fields, "says: "+strconv.Quote(c.Says))
	}
	if c.Is != nil {
		fields = append(fields, "is: "+strconv.Quote(*c.Is))
	}
	return "{ " + strings.Join(fields, ", ") + " }"
}

func (c Condition) holds(a *Answer) bool {
	if c.Status != "" && !strings.EqualFold(strings.ReplaceAll(c.Status, "_", ""), strings.ReplaceAll(a.Status, "_", "")) {
		return false
	}
	text := strings.TrimSpace(a.Body)
	if c.Field != "" {
		text = a.field(strings.Split(c.Field, ".")...)
	}
	switch {
	case c.Is != nil && isZero(*c.Is) && c.Status == "" && !a.succeededApartFrom(c.Field): // errors leave fields empty, too
		return false
	case c.Is != nil && !c.is(text):
		return false
	case c.Says != "" && c.Field == "":
		return hasWords(a.words(), c.Says) || (Condition{Status: c.Says}).holds(a)
	case c.Says != "":
		return hasWords(text, c.Says)
	}
	return c.Field == "" || c.Is != nil || !isZero(text)
}

// is compares a text with Is. YAML, JSON, and Python each spell false in their own way.
func (c Condition) is(text string) bool {
	switch strings.ToLower(*c.Is) {
	case "true", "false":
		return strings.EqualFold(text, *c.Is)
	case "null":
		return text == *c.Is || c.Field != "" && text == ""
	}
	return text == *c.Is
}

func isZero(text string) bool {
	return text == "" || text == "0" || strings.EqualFold(text, "false") || text == "null" || text == "[]" || text == "{}"
}

// words returns all of an answer as one text.
func (a *Answer) words() string {
	if a.redirect != "" {
		return a.Status + " " + a.redirect + " " + a.Body
	}
	return a.Status + " " + a.Body
}

// hasWords reports whether a text has some words, in any letter case. A value is one word, such as 7f3a.1.2-x.nil.y, so
// nothing is found in its random part.
func hasWords(text, words string) bool {
	return indexOfWords(strings.ToLower(text), strings.ToLower(words)) >= 0
}

// indexOfWords returns where a text first has some whole words, or -1.
func indexOfWords(text, words string) int {
	inWord := func(c byte) bool { return c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c == '_' || c == '-' }
	for from := 0; ; {
		found := strings.Index(text[from:], words)
		if found < 0 {
			return -1
		}
		start := from + found
		before, after := strings.TrimRight(text[:start], "."), strings.TrimLeft(text[start+len(words):], ".")
		begins := before == "" || !inWord(before[len(before)-1]) || !inWord(words[0])
		if begins && (after == "" || !inWord(after[0]) || !inWord(words[len(words)-1])) {
			return start
		}
		from = start + 1
	}
}

// field returns a part of a JSON answer as text, or "" if it is missing or null. Numbers in the path are places in lists,
// and names also select from a list of names and values.
func (a *Answer) field(path ...string) string {
	at := a.document()
	for _, step := range path {
		switch parent := at.(type) {
		case map[string]any:
			at = parent[step]
		case []any:
			if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(parent) {
				at = parent[i]
			} else {
				at = asPairs(parent)[step]
			}
		default:
			return ""
		}
	}
	return textOf(at)
}

func textOf(part any) string {
	if text, ok := part.(string); ok || part == nil {
		return text
	}
	switch part := part.(type) {
	case json.Number:
		return part.String()
	case bool:
		return strconv.FormatBool(part)
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(part) // it was JSON before
	return strings.TrimSuffix(text.String(), "\n")
}

// document returns the answer's JSON object or list, or nil. One with too many items is treated as plain text.
func (a *Answer) document() any {
	if a.parsed {
		return a.json
	}
	if body := strings.TrimSpace(a.Body); body != "" && strings.ContainsRune(`{["`, rune(body[0])) && !tooManyItems(body) {
		a.json = parseJSON(body)
	}
	a.parsed = true
	return a.json
}

// succeeded reports whether the status means success, and the body doesn't take that back.
func (a *Answer) succeeded() bool {
	return a.Meaning == Success && !strings.EqualFold(strings.TrimSpace(a.Body), "false") && (a.isStatus || !complains(a.document()))
}

// succeededApartFrom doesn't take one field for a sign of an error.
func (a *Answer) succeededApartFrom(field string) bool {
	object, _ := a.document().(map[string]any)
	object = maps.Clone(object)
	delete(object, field)
	return a.Meaning == Success && (a.isStatus || !complains(object))
}
