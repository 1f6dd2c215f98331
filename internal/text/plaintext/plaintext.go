// Package plaintext decodes the text files that users give us. It follows a byte order mark, and never guesses an encoding.
package plaintext

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader removes a byte order mark, and converts UTF-16 with such a mark to UTF-8. Any other text passes unchanged, even invalid
// UTF-8: replacing invalid bytes would make different values equal.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// Decode is NewReader for a text in memory.
func Decode(data []byte) []byte {
	text, _ := io.ReadAll(NewReader(bytes.NewReader(data))) // neither the source nor the decoder can fail
	return text
}

// These errors describe a decoded text that our parsers would misread.
var (
	ErrEncoding = errors.New("the file is binary, or UTF-16 without a byte order mark; save it as UTF-8")
	ErrLoneCR   = errors.New("a carriage return (CR) has no line feed after it; save the file with LF or CRLF line ends")
)

// Check rejects a decoded text that starts with a zero byte or has a lone CR.
func Check(text []byte) error {
	if StartsWithZero(text) {
		return ErrEncoding
	}
	return CheckLineEnds(text, 1)
}

// StartsWithZero reports whether one of the first two bytes is zero, as it is for an ASCII character in UTF-16.
func StartsWithZero(text []byte) bool {
	return slices.Contains(text[:min(len(text), 2)], 0)
}

// CheckLineEnds returns ErrLoneCR for the first line that has one. firstLine is the number of the text's first line in its file.
func CheckLineEnds(text []byte, firstLine int) error {
	number := firstLine
	for line := range bytes.Lines(text) {
		if HasLoneCR(line) {
			return fmt.Errorf("line %d: %w", number, ErrLoneCR)
		}
		number++
	}
	return nil
}

// HasLoneCR reports whether a line continues after a carriage return. An editor shows several lines there, but to a parser, a comment
// in the first of them would hide the others.
func HasLoneCR(line []byte) bool {
	_, rest, _ := bytes.Cut(line, []byte("\r"))
	return len(bytes.TrimSpace(rest)) > 0
}
