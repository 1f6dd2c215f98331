package history

import (
	"cmp"
	"encoding/json"
)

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
	s := &jsonScanner{b: data, names: map[string]string{}}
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
