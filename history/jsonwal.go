package history

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
)

// appendLog appends a part of a member's evidence. Most parts have only entries, which are written without reflection.
func appendLog(b []byte, e *Evidence) []byte {
	w := e.WAL
	if w == nil || len(w.States) > 0 || len(w.Entries) == 0 || !reflect.DeepEqual(*e, Evidence{Node: e.Node, WAL: w}) {
		return appendValue(b, "", e)
	}
	b = appendText(b, `{"node":`, string(e.Node))
	b = fmt.Appendf(b, `,"wal":{"first":%d,"commit":%d,"term":%d,"continued":%t,"States":null`, w.First, w.Commit, w.Term, w.Continued)
	b = appendList(b, `,"Entries":`, w.Entries, func(b []byte, e *Entry) []byte { return appendObject(b, e, entryFields) })
	return append(b, "}}"...)
}

// onlyEntries reports whether a line is one that appendLog wrote for the middle of a log.
func onlyEntries(line []byte) bool {
	return bytes.HasPrefix(line, []byte(`{"type":"log","evidence":{"node":`)) && bytes.HasSuffix(line, []byte(`}]}}}`)) &&
		bytes.Contains(line[:min(len(line), 256)], []byte(`,"continued":true,"States":null,"Entries":[`))
}

// evidence reads what is known of a member. Its log has an entry for every write of a run, so it is read without reflection,
// and the rest as encoding/json does.
func (s *jsonScanner) evidence() *Evidence {
	var log *WAL
	rest := []byte{'{'}
	s.object(func(name []byte) {
		if string(name) == "wal" {
			if !s.null() {
				log = s.wal()
			}
			return
		}
		if len(rest) > 1 {
			rest = append(rest, ',')
		}
		rest = append(appendText(rest, "", string(name)), ':')
		rest = append(rest, s.skip()...)
	})
	e := &Evidence{}
	if s.err == nil {
		if err := json.Unmarshal(append(rest, '}'), e); err != nil {
			s.fail("%v", err)
		}
	}
	e.WAL = log
	return e
}

// UnmarshalJSON reads a member's log.
func (w *WAL) UnmarshalJSON(data []byte) error {
	s := &jsonScanner{b: data, names: &names{}}
	if one := s.wal(); s.err == nil {
		*w = *one
		return nil
	}
	return s.err
}

func (s *jsonScanner) wal() *WAL {
	w := &WAL{}
	readObject(s, w, walFields, "")
	return w
}

// entries is the list with those that come next. They are collected in memory that the next log uses again, and copied once.
func (s *jsonScanner) entries(list []Entry) []Entry {
	a := cmp.Or(s.arena, &arena{})
	a.entries = a.entries[:0]
	s.array(func() { readObject(s, grow(&a.entries), entryFields, "") })
	return append(list, a.entries...)
}
