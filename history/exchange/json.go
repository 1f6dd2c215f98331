package exchange

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// jsonHistory is how a history in JSON begins: with an object, or with a list of them.
var jsonHistory = regexp.MustCompile(`^\s*(\[\s*)?\{\s*"|^\s*\[\s*\]`)

// jsonMaps are the operation maps of history.edn in JSON, as elle-cli has them, in one list or one after the other, with
// strings for keywords:
//
//	[{"index": 0, "type": "invoke", "process": 1, "f": "txn", "value": [["append", 253, 1], ["r", 255, null]]}]
var jsonMaps = format{
	looks: jsonHistory.Match,
	clean: plainJSON,
	read: func(text string, in *importer) error {
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber()
		for {
			form, err := readJSON(decoder, 0)
			switch {
			case errors.Is(err, io.EOF):
				return nil
			case errors.Is(err, io.ErrUnexpectedEOF):
				return &placed{in.line(int(decoder.InputOffset())), err.Error() + ": " + cutOff}
			case err != nil:
				return &placed{in.line(int(decoder.InputOffset())), err.Error()}
			}
			if err := in.addForm(form); err != nil {
				return err
			}
		}
	},
}

// plainJSON takes out of a text what people and terminals add to JSON: lines of comment, colors, and no-break spaces outside
// strings. Lines keep their numbers.
func plainJSON(text []byte) []byte {
	plain := make([]byte, 0, len(text))
	for line := range bytes.Lines(colorless(text)) {
		if history.IsComment(line) {
			plain = append(plain, '\n')
			continue
		}
		if bytes.Contains(line, []byte(noBreakSpace)) {
			line = stringOrSpace.ReplaceAll(line, []byte("$1 "))
		}
		plain = append(plain, line...)
	}
	return plain
}

// stringOrSpace matches a string, or a no-break space outside one.
var stringOrSpace = regexp.MustCompile(`("(?:[^"\\]|\\.)*")|\x{a0}`)

// readJSON reads a value as the form of EDN that it stands for: the names of members are keywords.
func readJSON(decoder *json.Decoder, depth int) (node, error) {
	if depth > deepestForm {
		return node{}, fmt.Errorf("nested more than %d deep", deepestForm)
	}
	token, err := decoder.Token()
	if err != nil {
		if depth > 0 && errors.Is(err, io.EOF) {
			err = io.ErrUnexpectedEOF
		}
		return node{}, err
	}
	switch t := token.(type) {
	case json.Number:
		return numeral(t.String()), nil
	case string:
		return node{kind: 's', text: t}, nil
	case bool:
		return node{kind: 'b', text: fmt.Sprint(t)}, nil
	case json.Delim:
		n := node{kind: 'l', at: int(decoder.InputOffset())}
		if t == '{' {
			n.kind = 'm'
		}
		for decoder.More() {
			item, err := readJSON(decoder, depth+1)
			if err != nil {
				return node{}, err
			}
			if n.kind == 'm' && len(n.items)%2 == 0 {
				item.kind = 'k'
			}
			n.items = append(n.items, item)
		}
		_, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return n, io.ErrUnexpectedEOF
		}
		return n, err
	}
	return node{kind: 'n'}, nil
}
