package exchange

import (
	"bytes"
	"encoding/json"
	"errors"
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
		for first := true; ; first = false {
			form, err := r.topLevel(first)
			switch {
			case r.rejected != nil:
				return r.rejected
			case errors.Is(err, io.EOF):
				return nil
			case errors.Is(err, io.ErrUnexpectedEOF):
				return &placed{r.lastLine(), err.Error() + ": " + cutOff}
			case err != nil:
				return r.place(err)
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

// jsonReader reads values one after the other.
type jsonReader struct {
	decoder   *json.Decoder
	in        *importer
	rejected  error        // the importer's error about an item
	uncounted bytes.Buffer // what the decoder has read, from the offset counted on
	counted   int64
	newlines  int
	raw       json.RawMessage
	valid     validJSON
}

// line is the number of the line that the decoder is on.
func (r *jsonReader) line() int {
	passed := r.uncounted.Next(int(r.decoder.InputOffset() - r.counted))
	r.newlines, r.counted = r.newlines+bytes.Count(passed, []byte{'\n'}), r.counted+int64(len(passed))
	return 1 + r.newlines
}

// lastLine is the number of the last line with any text, once the decoder has read all of it.
func (r *jsonReader) lastLine() int {
	line := r.line()
	return line + bytes.Count(bytes.TrimRight(r.uncounted.Bytes(), " \t\r\n"), []byte{'\n'})
}

// place adds the line to an error. The decoder is still at the beginning of the value that has it.
func (r *jsonReader) place(err error) error {
	line := r.line()
	rest, _ := io.ReadAll(r.decoder.Buffered())
	if again, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(rest, new(json.RawMessage))); ok && again.Error() == err.Error() {
		line += bytes.Count(rest[:again.Offset-1], []byte{'\n'})
	}
	return &placed{line, err.Error()}
}

// topLevel reads the next value of the file. A list may be the whole history, and the first object may have it, so neither is read at once.
func (r *jsonReader) topLevel(first bool) (node, error) {
	if first && r.next() == '{' {
		return r.wrapper()
	}
	return r.history()
}

// next returns the first byte of the next value, or 0 if that isn't known.
func (r *jsonReader) next() byte {
	r.decoder.More() // it skips white space
	rest := r.decoder.Buffered().(io.ByteReader)
	for {
		if c, err := rest.ReadByte(); err != nil || !isJSONFiller(c) {
			return c
		}
	}
}

// wrapper reads an object that may have a history among its members.
func (r *jsonReader) wrapper() (node, error) {
	n := node{kind: 'm', line: r.line()}
	err := r.each(func() error {
		token, err := r.decoder.Token()
		if err != nil {
			return err
		}
		name, _ := token.(string) // the decoder allows nothing else here
		read := r.form
		if strings.EqualFold(name, "history") {
			read = r.history
		}
		value, err := read()
		n.items = append(n.items, node{kind: 'k', text: name}, value)
		return err
	})
	return n, err
}

// history reads a value in the place of a history. If that is a list, its items go to the importer at once, and the result is an empty list.
func (r *jsonReader) history() (node, error) {
	if r.next() != '[' {
		return r.form()
	}
	return node{kind: 'l'}, r.each(func() error {
		item, err := r.form()
		if err != nil {
			return err
		}
		r.rejected = r.in.addItem(item)
		return r.rejected
	})
}

// each calls read for each item of the list or the object that comes next.
func (r *jsonReader) each(read func() error) error {
	_, err := r.decoder.Token()
	for err == nil && r.decoder.More() {
		err = read()
	}
	if err == nil {
		_, err = r.decoder.Token()
	}
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// form reads a whole value. The decoder checks it, but its tokens would take ten times as long as parsing the checked text.
func (r *jsonReader) form() (node, error) {
	if err := r.decoder.Decode(&r.raw); err != nil {
		return node{}, err
	}
	r.valid.text, r.valid.line = string(r.raw), r.line()-bytes.Count(r.raw, []byte{'\n'})
	return r.valid.form(0)
}
