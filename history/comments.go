package history

import "bytes"

// IsComment reports whether a line between JSON lines is a comment: it begins with # or //.
func IsComment(line []byte) bool {
	line = bytes.TrimLeft(line, " \t")
	return bytes.HasPrefix(line, []byte("#")) || bytes.HasPrefix(line, []byte("//"))
}

// AfterComments is a text from its first line on that is neither empty nor a comment.
func AfterComments(text []byte) []byte {
	for line := range bytes.Lines(text) {
		if len(bytes.TrimSpace(line)) > 0 && !IsComment(line) {
			break
		}
		text = text[len(line):]
	}
	return text
}
