package exchange

import (
	"bytes"
	"cmp"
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
	read: func(text io.Reader, in *importer) error {
		r := &jsonReader{in: in}
		r.decoder = json.NewDecoder(io.TeeReader(text, &r.uncounted))
		r.decoder.UseNumber()
		for {
			form, err := r.form(0, true)
			switch {
			case r.rejected != nil:
				return r.rejected
			case errors.Is(err, io.EOF):
				return nil
			case errors.Is(err, io.ErrUnexpectedEOF):
				return &placed{r.line(), err.Error() + ": " + cutOff}
			case err != nil:
				return &placed{r.line(), err.Error()}
			}
			form.line = cmp.Or(form.line, r.line())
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

// jsonReader reads values one after the other.
type jsonReader struct {
	decoder   *json.Decoder
	in        *importer
	rejected  error        // the importer's error about an item
	uncounted bytes.Buffer // what the decoder has read, from the offset counted on
	counted   int64
	newlines  int
}

// line is the number of the line that the decoder is on.
func (r *jsonReader) line() int {
	passed := r.uncounted.Next(int(r.decoder.InputOffset() - r.counted))
	r.newlines, r.counted = r.newlines+bytes.Count(passed, []byte{'\n'}), r.counted+int64(len(passed))
	return 1 + r.newlines
}

// form reads a value as the form of EDN that it stands for: the names of members are keywords. If the value is a list in the place of a
// history, its items go to the importer at once, and the result is an empty list.
func (r *jsonReader) form(depth int, isHistory bool) (node, error) {
	if depth > deepestForm {
		return node{}, fmt.Errorf("nested more than %d deep", deepestForm)
	}
	token, err := r.decoder.Token()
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
		n := node{kind: 'l', line: r.line()}
		if t == '{' {
			n.kind = 'm'
		}
		for r.decoder.More() {
			isValue := n.kind == 'm' && len(n.items)%2 == 1
			item, err := r.form(depth+1, depth == 0 && isValue && strings.EqualFold(n.items[len(n.items)-1].text, "history"))
			if err != nil {
				return node{}, err
			}
			if isHistory && n.kind == 'l' {
				item.line = cmp.Or(item.line, r.line())
				if r.rejected = r.in.addItem(item); r.rejected != nil {
					return node{}, r.rejected
				}
				continue
			}
			if n.kind == 'm' && !isValue {
				item.kind = 'k'
			}
			n.items = append(n.items, item)
		}
		_, err := r.decoder.Token()
		if errors.Is(err, io.EOF) {
			return n, io.ErrUnexpectedEOF
		}
		return n, err
	}
	return node{kind: 'n'}, nil
}
