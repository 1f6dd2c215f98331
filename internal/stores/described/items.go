package described

import "unicode/utf8"

// maxItems limits how many fields and list elements of a response are parsed. An item can take two bytes on the wire and hundreds in
// memory, so a limit on bytes isn't enough.
const maxItems = 1 << 17

// Items counts what a transport turns into JSON for one response. The zero value is ready.
type Items struct{ count, escapes int }

// Add returns an error if there are too many items now.
func (all *Items) Add(n int) error {
	all.count += n
	if all.count > maxItems {
		return errLongAnswer
	}
	return nil
}

// Text truncates a string once the response has too many characters that take six bytes in JSON. No workload's values have those, so
// such a value is wrong with or without its end.
func (all *Items) Text(text string) string {
	for i, c := range text {
		switch {
		case c < ' ', c == '<', c == '>', c == '&', c == utf8.RuneError:
			all.escapes++
			if all.escapes > maxItems {
				return text[:i] + "…"
			}
		}
	}
	return text
}

// tooManyItems counts the items of a JSON text without parsing it. Invalid bytes count, too, because each becomes three.
func tooManyItems(text string) bool {
	if len(text) <= maxItems {
		return false
	}
	count, quoted, escaped := 0, false, false
	for _, c := range text {
		switch {
		case escaped:
			escaped = false
		case c == '"':
			quoted = !quoted
		case c == utf8.RuneError:
			count++
		case quoted:
			escaped = c == '\\'
		case c == ',', c == '[', c == '{':
			count++
		}
	}
	return count > maxItems
}
