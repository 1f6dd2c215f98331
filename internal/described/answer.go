package described

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// Answer is what a member has said, in any protocol.
type Answer struct {
	Status  string // "404", "NotFound", or the first word of a Redis error; "OK" for a success outside of HTTP
	Body    string // a gRPC message is JSON
	Meaning Meaning
	By      history.NodeID // "" = the member that was asked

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

// hold returns usual if there are none.
func (all Conditions) hold(a *Answer, usual bool) bool {
	if len(all) == 0 {
		return usual
	}
	return slices.ContainsFunc(all, func(c Condition) bool { return c.holds(a) })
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
	case c.Is != nil && text != *c.Is:
		return false
	case c.Says != "" && c.Field == "":
		return hasWords(a.Status+" "+text, c.Says) || (Condition{Status: c.Says}).holds(a)
	case c.Says != "":
		return hasWords(text, c.Says)
	}
	return c.Field == "" || c.Is != nil || !isZero(text)
}

func isZero(text string) bool {
	return text == "" || text == "0" || text == "false" || text == "[]" || text == "{}"
}

// hasWords reports whether a text has some words, in any letter case. A value is one word, such as 7f3a.1.2-x.nil.y, so
// nothing is found in its random part.
func hasWords(text, words string) bool {
	text, words = strings.ToLower(text), strings.ToLower(words)
	inWord := func(c byte) bool { return c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c == '_' || c == '-' }
	for from := 0; ; {
		found := strings.Index(text[from:], words)
		if found < 0 {
			return false
		}
		start := from + found
		before, after := strings.TrimRight(text[:start], "."), strings.TrimLeft(text[start+len(words):], ".")
		begins := before == "" || !inWord(before[len(before)-1]) || !inWord(words[0])
		if begins && (after == "" || !inWord(after[0]) || !inWord(words[len(words)-1])) {
			return true
		}
		from = start + 1
	}
}

// field returns a part of a JSON answer as text, or "" if it is missing or null. Numbers in the path are places in lists.
func (a *Answer) field(path ...string) string {
	at := a.document()
	for _, step := range path {
		switch parent := at.(type) {
		case map[string]any:
			at = parent[step]
		case []any:
			at = nil
			if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(parent) {
				at = parent[i]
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
	text, _ := json.Marshal(part) // it was JSON before
	return string(text)
}

// document returns the answer's JSON object or list, or nil.
func (a *Answer) document() any {
	if body := strings.TrimSpace(a.Body); !a.parsed && body != "" && strings.ContainsRune(`{["`, rune(body[0])) {
		decoder := json.NewDecoder(strings.NewReader(body))
		decoder.UseNumber()
		_ = decoder.Decode(&a.json) // it stays nil
	}
	a.parsed = true
	return a.json
}

// succeeded reports whether the status means success, and the body doesn't take that back.
func (a *Answer) succeeded() bool {
	return a.Meaning == Success && strings.TrimSpace(a.Body) != "false" && !complains(a.document())
}

// succeededApartFrom doesn't take one field for a sign of an error.
func (a *Answer) succeededApartFrom(field string) bool {
	object, _ := a.document().(map[string]any)
	object = maps.Clone(object)
	delete(object, field)
	return a.Meaning == Success && !complains(object)
}

// complains recognizes the usual ways to report an error in JSON. A mistake here only makes an outcome unknown.
func complains(part any) bool {
	if list, ok := part.([]any); ok {
		return slices.ContainsFunc(list, complains)
	}
	object, _ := part.(map[string]any)
	for name, value := range object {
		switch name = strings.ToLower(name); {
		case name == "error" || name == "err" || name == "errors":
			if text := textOf(value); !isZero(text) && !strings.EqualFold(text, "ok") {
				return true
			}
		case (name == "ok" || name == "success") && value == false, complains(value):
			return true
		}
	}
	return false
}

// meaning returns what an answer to a call means.
func (f *form) meaning(a *Answer, name string, api *API) Meaning {
	lost := a.Meaning == Conflict || a.Meaning == Success && slices.Contains([]string{"0", "false"}, strings.TrimSpace(a.Body))
	switch {
	case api.Doubtful.hold(a, false):
		return Doubtful
	case api.NotLeader.hold(a, false) || a.Meaning == Refusal:
		return Refusal
	case name != Write && operands[name] != nil && f.Absent.hold(a, a.Meaning == Absent):
		return Absent
	case name == CAS && f.Conflict.hold(a, lost):
		return Conflict
	case f.OK.hold(a, a.succeeded()):
		return Success
	case a.Meaning == Doubtful || a.Meaning == Success:
		return Doubtful
	}
	return Misfit
}

// valueOf finds the value in a successful answer to a read. No value that Whitewater writes is empty.
func (f *form) valueOf(a *Answer, operand func(name string) string) (string, Meaning) {
	value := strings.TrimRight(a.Body, "\r\n")
	if f.Value != "" {
		if a.document() == nil && value != "null" {
			return "", Misfit
		}
		path := make([]string, len(f.value))
		for i, step := range f.value {
			path[i] = step.fill(operand)
		}
		value = a.field(path...)
	}
	decode := map[string]func(string) ([]byte, error){"hex": hex.DecodeString, "base64": base64.StdEncoding.DecodeString}[f.Encoding]
	switch {
	case value == "" && len(f.Absent) == 0:
		return "", Absent
	case value == "":
		return "", Misfit
	case decode == nil:
		return value, Success
	}
	decoded, err := decode(value)
	if err != nil {
		return "", Misfit
	}
	return string(decoded), Success
}
