package history

import (
	"bytes"
	"encoding/binary"
	"errors"
	"unicode/utf16"
)

// IsComment reports whether a line between JSON lines is a comment: it begins with # or //.
func IsComment(line []byte) bool {
	line = bytes.TrimLeft(line, " \t")
	return bytes.HasPrefix(line, []byte("#")) || bytes.HasPrefix(line, []byte("//"))
}

// PlainText gives a file's text as UTF-8 without a byte order mark and with line feeds as line ends, however an editor,
// Windows, or an old Mac saved it.
func PlainText(data []byte) ([]byte, error) {
	var order binary.ByteOrder
	switch {
	case bytes.HasPrefix(data, []byte("\xef\xbb\xbf")):
		data = data[3:]
	case bytes.HasPrefix(data, []byte("\xff\xfe")):
		order = binary.LittleEndian
	case bytes.HasPrefix(data, []byte("\xfe\xff")):
		order = binary.BigEndian
	case len(data) > 3 && data[0] != 0 && data[1] == 0 && data[3] == 0:
		order = binary.LittleEndian // without a mark: every second byte of ASCII is zero
	case len(data) > 3 && data[0] == 0 && data[1] != 0 && data[2] == 0:
		order = binary.BigEndian
	}
	if order != nil {
		if len(data)%2 == 1 {
			return nil, errors.New("the file is UTF-16 and is truncated in the middle of a character")
		}
		units := make([]uint16, len(data)/2)
		for i := range units {
			units[i] = order.Uint16(data[2*i:])
		}
		data = bytes.TrimPrefix([]byte(string(utf16.Decode(units))), []byte("\ufeff"))
	}
	if bytes.IndexByte(data, '\r') >= 0 && bytes.IndexByte(data, '\n') < 0 {
		data = bytes.ReplaceAll(data, []byte{'\r'}, []byte{'\n'})
	}
	return data, nil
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
