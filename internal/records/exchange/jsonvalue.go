package exchange

import (
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf8"
)

// validJSON takes apart a value that is known to be valid JSON.
type validJSON struct {
	text    string // that is left
	line    int
	pending []node // as in ednReader
}

// form reads a value as the form of EDN that it stands for: the names of members are keywords.
func (v *validJSON) form(depth int) (node, error) {
	if depth > deepestForm {
		return node{}, fmt.Errorf("nested more than %d deep", deepestForm)
	}
	var n node
	var err error
	line := v.line
	switch v.text[0] {
	case '[':
		n, err = v.collection('l', depth)
	case '{':
		n, err = v.collection('m', depth)
	case '"':
		n, err = v.quoted()
	default:
		n = v.word()
	}
	n.line = line
	return n, err
}

func (v *validJSON) collection(kind byte, depth int) (node, error) {
	first := len(v.pending)
	v.text = v.text[1:]
	for v.skipFiller(); v.text[0] != ']' && v.text[0] != '}'; v.skipFiller() {
		item, err := v.form(depth + 1)
		if err != nil {
			return node{}, err
		}
		if isName := kind == 'm' && (len(v.pending)-first)%2 == 0; isName {
			item.kind = 'k'
		}
		v.pending = append(v.pending, item)
	}
	items := append([]node(nil), v.pending[first:]...)
	v.text, v.pending = v.text[1:], v.pending[:first]
	return node{kind: kind, items: items}, nil
}

func (v *validJSON) skipFiller() {
	for ; isJSONFiller(v.text[0]); v.text = v.text[1:] {
		if v.text[0] == '\n' {
			v.line++
		}
	}
}

// isJSONFiller reports whether a byte only separates values.
func isJSONFiller(c byte) bool {
	return c == ',' || c == ':' || c == ' ' || c == '\n' || c == '\t' || c == '\r'
}

func (v *validJSON) quoted() (node, error) {
	end := closingQuote(v.text, 0)
	literal, text := v.text[:end+1], v.text[1:end]
	v.text = v.text[end+1:]
	if !strings.Contains(text, `\`) && utf8.ValidString(text) {
		return node{kind: 's', text: text}, nil
	}
	var unescaped string
	err := json.Unmarshal([]byte(literal), &unescaped)
	return node{kind: 's', text: unescaped}, err
}

func (v *validJSON) word() node {
	end := 0
	for end < len(v.text) && !endsWord(v.text[end:]) {
		end++
	}
	word := v.text[:end]
	v.text = v.text[end:]
	switch word {
	case "null":
		return node{kind: 'n'}
	case "true", "false":
		return node{kind: 'b', text: word}
	}
	return numeral(word)
}
