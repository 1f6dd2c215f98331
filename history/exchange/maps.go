package exchange

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// ednMaps are operation maps, one after the other or in one vector, as in Jepsen's history.edn and in Porcupine's
// key-value logs:
//
//	{:type :invoke, :f :cas, :value [3 4], :process 1, :time 3000}
//	{:process 0, :type :ok, :f :append, :key "0", :value "x 0 0 y"}
var ednMaps = format{
	clean: func(text []byte) []byte {
		if bytes.HasPrefix(text, []byte{0x1b}) { // otherwise, such sequences are in strings
			return colorless(text)
		}
		return text
	},
	looks: func(text []byte) bool {
		for line := range bytes.Lines(text) {
			if line = bytes.TrimSpace(line); len(line) > 0 && !bytes.HasPrefix(line, []byte("# ")) {
				return strings.IndexByte("{[(;#", line[0]) >= 0 && !datedLog.Match(line)
			}
		}
		return false
	},
	read: func(text string, in *importer) error {
		r := &ednReader{text: text}
		for form, ok := r.next(); ok; form, ok = r.next() {
			if err := in.addForm(form); err != nil {
				return err
			}
		}
		if r.ended {
			r.err.message += ": " + cutOff
		}
		if r.err != nil {
			return r.err
		}
		return nil
	},
}

// ReadEDN reads a history of operation maps in EDN whose registers begin empty.
func ReadEDN(data []byte, cas FailedCAS) (*history.History, []string, error) {
	return load(ednMaps, data, Options{FailedCAS: cas, Initial: "nil"})
}

// addForm takes an operation map, a list of them, or a map that holds such a list as its history.
func (in *importer) addForm(form node) error {
	if list := form.get("history"); list.kind == 'l' {
		form = list
	}
	forms := []node{form}
	if form.kind == 'l' {
		forms = form.items
	}
	for _, op := range forms {
		if err := in.addMap(op); err != nil {
			return fmt.Errorf("line %d: %w", in.line(op.at), err)
		}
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
		key: op.get("key"), value: op.get("value"), effects: op.get(effectsKey), at: op.at,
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
