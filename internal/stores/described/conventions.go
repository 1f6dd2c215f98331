package described

import (
	"regexp"
	"slices"
	"strings"
)

// The conventional ways to report an outcome in the body of a response. They are matched in lowercase.
var (
	errorWord   = regexp.MustCompile(`\berr|fail(\b|_|ed|s|ure|ing)|time(d )?out|unavailable|busy|reject|refus|abort|(not?|wrong)[ _-]?(the )?(leader|quorum)`)
	errorCode   = regexp.MustCompile(`^(-\d+|[45]\d\d)$`)
	outcomeWord = regexp.MustCompile(`err|fail|status|code|reason|wrong|^(rc|ret|result|state)$`)
)

// startsWithSuccess reports whether the first word of a text means success. Unlike the patterns above, it is needed for every response.
func startsWithSuccess(text string) bool {
	rest := strings.TrimLeftFunc(text, func(c rune) bool { return c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c == '_' })
	switch strings.TrimSuffix(text, rest) {
	case "ok", "success", "successful", "succeeded", "done", "stored", "written", "committed", "applied", "acknowledged":
		return true
	}
	return false
}

// name returns the last step of the leaf's path, in lowercase.
func (l leaf) name() string { return strings.ToLower(l.path[strings.LastIndexByte(l.path, '.')+1:]) }

// affirms reports whether a leaf says that the request succeeded, as "status": "ok" and "ok": true do.
func (l leaf) affirms() bool {
	if l.pattern == "true" || l.pattern == "1" {
		return startsWithSuccess(l.name())
	}
	return startsWithSuccess(l.pattern) || l.pattern == "200" && l.mayBeOutcome()
}

// mayBeOutcome reports whether a leaf is where stores usually report the outcome. No value tells "code": 2 from "term": 2, so a change
// there is never taken for incidental.
func (l leaf) mayBeOutcome() bool {
	return l.path == "" || outcomeWord.MatchString(l.name()) || l.text == "" && startsWithSuccess(l.name())
}

// isNewError reports whether a changed leaf reads as an error, in a way that the shape's own responses don't.
func (s *shape) isNewError(l leaf) bool {
	p, words := s.parts[l.path], l.pattern
	switch {
	case isNumber(l.text):
		wasZero := p == nil && l.path != "" && s.mentions(`"`+l.name()+`"`)
		return l.mayBeOutcome() && (wasZero || errorCode.MatchString(l.text))
	case words == "true":
		words = l.name()
	}
	return slices.ContainsFunc(errorWord.FindAllString(words, -1), func(word string) bool { return l.pattern == "true" || !s.mentions(word) })
}

func (s *shape) mentions(text string) bool {
	return slices.ContainsFunc(s.bodies, func(body string) bool { return strings.Contains(strings.ToLower(body), text) })
}

// complains recognizes the usual ways to report an error in JSON. The trial and operators' requests have nothing else to go by.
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
		case name == "status" && (value == "error" || value == "fail"):
			return true
		case (name == "ok" || name == "success") && value == false, complains(value):
			return true
		}
	}
	return false
}
