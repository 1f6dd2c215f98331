package exchange

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

// ednMaps are operation maps, one after the other or in one vector, as in Jepsen's history.edn and in Porcupine's
// key-value logs:
//
//	{:type :invoke, :f :cas, :value [3 4], :process 1, :time 3000}
//	{:process 0, :type :ok, :f :append, :key "0", :value "x 0 0 y"}
var ednMaps = format{
	clean: func(text []byte) []byte { return text },
	looks: func(text []byte) bool {
		for line := range bytes.Lines(text) {
			if line = bytes.TrimSpace(line); len(line) > 0 && !bytes.HasPrefix(line, []byte("# ")) {
				return strings.IndexByte("{[(;#", line[0]) >= 0 && !datedLog.Match(line)
			}
		}
		return false
	},
	read: readEDN,
}

// readEDN parses a window of the text at a time. A form that reaches the window's end is parsed again when there is more. The items of
// a list at the top are taken one by one, because that list is the whole history.
func readEDN(text io.Reader, in *importer) error {
	var r ednReader
	var closing byte // of the list at the top; 0 = none is open
	for more := true; ; {
		before, wasClosing := r, closing
		r.space()
		line := r.line()
		var form node
		switch rest := r.text[r.at:]; {
		case rest == "" && closing != 0:
			r.fail("missing closing %q", closing)
		case rest == "":
		case closing != 0 && rest[0] == closing:
			r.at, closing = r.at+1, 0
		case closing == 0 && rest[0] == '[':
			r.at, closing = r.at+1, ']'
		case closing == 0 && rest[0] == '(':
			r.at, closing = r.at+1, ')'
		default:
			form = r.form()
			form.line = cmp.Or(form.line, line)
		}
		atEnd := r.ended || r.open || r.err == nil && r.at >= len(r.text)
		var err error
		switch {
		case atEnd && more:
			r, closing = before, wasClosing
			more, err = r.slide(text)
		case r.ended:
			r.err.message += ": " + cutOff
			return r.err
		case r.err != nil:
			return r.err
		case form.kind != 0 && closing != 0:
			err = in.addItem(form)
		case form.kind != 0:
			err = in.addForm(form)
		case atEnd && closing == 0:
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// windowBytes is the least that is read at a time.
const windowBytes = 256 << 10

// slide drops the text that has been parsed, and at least doubles the rest. It reports whether there may be more.
func (r *ednReader) slide(text io.Reader) (more bool, err error) {
	line, rest := r.line(), r.text[r.at:]
	if len(rest) >= maxFormBytes {
		return false, &placed{line, errLongForm.Error()}
	}
	var window strings.Builder
	window.Grow(2*len(rest) + windowBytes)
	window.WriteString(rest)
	_, err = io.CopyN(&window, text, int64(len(rest)+windowBytes))
	*r = ednReader{text: window.String(), newlines: line - 1}
	if errors.Is(err, io.EOF) {
		return false, nil
	}
	return true, err
}

// addForm takes an operation map, a list of them, or a map that holds such a list as its history.
func (in *importer) addForm(form node) error {
	if list := form.get("history"); list.kind == 'l' {
		form = list
	}
	if form.kind != 'l' {
		return in.addItem(form)
	}
	for _, op := range form.items {
		op.line = cmp.Or(op.line, form.line)
		if err := in.addItem(op); err != nil {
			return err
		}
	}
	return nil
}

// addItem is addMap with the line in its error.
func (in *importer) addItem(op node) error {
	if err := in.addMap(op); err != nil {
		return fmt.Errorf("line %d: %w", op.line, err)
	}
	return nil
}

// addMap takes an operation map.
func (in *importer) addMap(op node) error {
	if op.kind != 'm' {
		return errors.New("expected an operation map such as {:type :invoke, :f :read, :process 0}")
	}
	if alone, err := in.record(op); alone || err != nil {
		return err
	}
	for _, name := range []string{"process", "type"} {
		if op.get(name).kind == 0 {
			return lacking(op, name)
		}
	}
	e := event{
		process: op.get("process").String(), kind: op.get("type").String(), f: op.get("f").String(),
		node: op.get("node").String(), reason: op.get("error").String(),
		key: op.get("key"), value: op.get("value"), effects: op.get(effectsKey), line: op.line,
	}
	if e.f == "" && !isTransaction(e.value) && e.process != nemesis {
		return lacking(op, "f")
	}
	if e.kind == "ok" && e.value.kind == 0 && slices.Contains(reads, e.f) && otherName(op, "value") != "" {
		return lacking(op, "value")
	}
	e.index, e.indexed = numeral(op.get("index").text).number()
	e.final = op.get("final?").text == "true"
	e.refused = op.get("refused").text == "true"
	if at := op.get("time"); !at.isNil() {
		var err error
		if e.time, err = nanoseconds(at); err != nil {
			return err
		}
		e.timed = true
	}
	return in.add(e)
}

// nanoseconds reads a time, also one that a tool wrote as a text or with a point.
func nanoseconds(at node) (int64, error) {
	text := at.text
	if whole, zeros, ok := strings.Cut(text, "."); ok && strings.Trim(zeros, "0") == "" {
		text = whole
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || at.kind != 'i' && at.kind != 'f' && at.kind != 's' {
		return 0, fmt.Errorf("a :time that is not a whole number of nanoseconds: %q", at.String())
	}
	return n, nil
}
