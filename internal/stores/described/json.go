package described

import (
	"encoding/json"
	"strings"
)

// parseJSON returns the first value of a text, with numbers as json.Number, or nil if it is invalid.
func parseJSON(text string) any {
	fast := simpleJSON{rest: text}
	if value, ok := fast.value(0); ok && fast.rest == "" {
		return value
	}
	var value any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	_ = decoder.Decode(&value) // it stays nil
	return value
}

// simpleJSON is the fast path for the usual response: objects with ASCII strings that have no escapes, and with unsigned integers.
// It gives up on anything else.
type simpleJSON struct{ rest string }

func (p *simpleJSON) value(depth int) (_ any, ok bool) {
	const maxDepth = 8
	switch {
	case depth > maxDepth:
		return nil, false
	case p.accept("{"):
		return p.object(depth)
	case p.accept(`"`):
		text, ok := p.text()
		return strings.Clone(text), ok // a value in the history must not keep the whole response in memory
	case p.accept("true"):
		return true, true
	case p.accept("false"):
		return false, true
	case p.accept("null"):
		return nil, true
	}
	rest := strings.TrimLeftFunc(p.rest, func(c rune) bool { return c >= '0' && c <= '9' })
	digits := p.rest[:len(p.rest)-len(rest)]
	p.rest = rest
	return json.Number(strings.Clone(digits)), digits == "0" || digits != "" && digits[0] != '0'
}

// object reads what follows an opening brace.
func (p *simpleJSON) object(depth int) (_ any, ok bool) {
	object := map[string]any{}
	for p.accept(`"`) {
		name, ok := p.text()
		if !ok || !p.accept(":") {
			break
		}
		object[strings.Clone(name)], ok = p.value(depth + 1)
		if !ok {
			break
		}
		if !p.accept(",") {
			return object, p.accept("}")
		}
	}
	return nil, false
}

// text reads what follows an opening quote.
func (p *simpleJSON) text() (text string, ok bool) {
	text, p.rest, ok = strings.Cut(p.rest, `"`)
	for _, c := range []byte(text) {
		if c < ' ' || c > '~' || c == '\\' {
			return "", false
		}
	}
	return text, ok
}

// accept skips a space, and consumes a token if it comes next.
func (p *simpleJSON) accept(token string) (found bool) {
	p.rest, found = strings.CutPrefix(strings.TrimPrefix(p.rest, " "), token)
	return found
}
