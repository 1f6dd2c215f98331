package padding

import "bytes"

// blanks is compared with padding, which is quicker than counting its characters.
var blanks = bytes.Repeat([]byte{blank}, 1<<10)

// Inspect takes the contents of one JSON string, and reports whether Swap changes them. If Swap replaces tildes, blanked is true, and the
// result is Value(name, len(text)). That lets a reader skip the work for a value that it already has.
func Inspect(text []byte) (name []byte, blanked, changed bool) {
	if len(text) <= shortestPadding {
		return nil, false, false
	}
	head := text[:min(len(text), longestName+1)]
	end := bytes.IndexByte(head, separator)
	if end < 0 {
		return nil, false, false
	}
	for { // searching forwards uses vector instructions, and searching backwards doesn't
		next := bytes.IndexByte(head[end+1:], separator)
		if next < 0 {
			break
		}
		end += 1 + next
	}
	name, padding := text[:end], text[end+1:]
	if len(padding) < shortestPadding || len(padding) > longestPadding {
		return nil, false, false
	}
	if allBlank(padding) {
		return name, true, true
	}
	return nil, false, sequenceOf(name).matches(padding)
}

func allBlank(text []byte) bool {
	for len(text) > len(blanks) && bytes.HasPrefix(text, blanks) {
		text = text[len(blanks):]
	}
	return bytes.HasPrefix(blanks, text)
}
