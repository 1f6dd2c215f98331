package valuetrace

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
)

// pattern is a marker in one encoding.
type pattern struct {
	marker string
	text   []byte
	// decode returns the plain text of some bytes that begin with the pattern, as far as they can be decoded.
	decode func([]byte) []byte
}

// maxEncodedName is the length of the longest name in any encoding, with the byte that follows it.
const maxEncodedName = 2 * (maxName + 1)

// patternsOf returns a marker in all encodings.
func patternsOf(marker string) []pattern {
	all := []pattern{
		{marker, []byte(marker), func(text []byte) []byte { return text }},
		{marker, []byte(hex.EncodeToString([]byte(marker))), func(text []byte) []byte {
			plain, _ := hex.AppendDecode(nil, text) // it ends at the first other character
			return plain
		}},
	}
	for offset := range 3 {
		all = append(all, base64Pattern(marker, offset))
	}
	return all
}

// base64Pattern returns the pattern of a marker that begins at some offset in a group of three bytes. It only has the characters that
// don't depend on the bytes around the marker.
func base64Pattern(marker string, offset int) pattern {
	const bitsPerByte, bitsPerCharacter = 8, 6
	encoded := base64.RawStdEncoding.AppendEncode(nil, append(make([]byte, offset), marker...))
	from := (offset*bitsPerByte + bitsPerCharacter - 1) / bitsPerCharacter
	to := (offset + len(marker)) * bitsPerByte / bitsPerCharacter
	decode := func(text []byte) []byte {
		if end := bytes.IndexFunc(text, outsideBase64); end >= 0 {
			text = text[:end]
		}
		text = append(bytes.Clone(encoded[:from]), text...)
		if len(text)%4 == 1 { // a single character is no byte
			text = text[:len(text)-1]
		}
		plain, _ := base64.RawStdEncoding.AppendDecode(nil, text) // all characters are valid
		return plain[offset:]
	}
	return pattern{marker, encoded[from:to], decode}
}

func outsideBase64(r rune) bool {
	return (r < 'A' || r > 'Z') && (r < 'a' || r > 'z') && (r < '0' || r > '9') && r != '+' && r != '/'
}
