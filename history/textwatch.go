package history

import "fmt"

// watch writes: watch 1 n1 [1ms 10s] observer end="\x00" start=1.
func (t *text) watch(w Watch) {
	t.bare(fmt.Sprintf("watch %d", w.ID))
	t.word(string(w.Node))
	t.times(w.Opened, w.Closed)
	t.word(w.Purpose)
	writeOptions(t, &w, watchFields)
}

func (s *scanner) watch() Watch {
	w := Watch{ID: int(s.number("the watch's number")), Resumes: -1}
	w.Node = NodeID(s.word("a node"))
	s.expect("[")
	w.Opened = s.duration("the time of opening")
	w.Closed = s.duration("the time of closing")
	s.expect("]")
	w.Purpose = s.word("the watch's purpose (observer, replay, load)")
	return withOptions(s, w, watchFields)
}

// response writes: response 1 [5ms] rev=7 put (x 1 mod=7) delete (y "" mod=7) prev (y 3 mod=2).
func (t *text) response(watch int, r WatchResponse) {
	t.bare(fmt.Sprintf("response %d", watch))
	t.times(r.At)
	writeOptions(t, &r, responseFields)
	for _, e := range r.Events {
		if e.Delete {
			t.bare("delete")
		} else {
			t.bare("put")
		}
		t.pair(e.KV)
		if e.Prev != nil {
			t.bare("prev")
			t.pair(*e.Prev)
		}
	}
}

func (s *scanner) response() (watch int, r WatchResponse) {
	watch = int(s.number("the watch's number"))
	r.At = s.moment()
	readOptions(s, &r, responseFields)
	for !s.done() {
		e := Event{Delete: s.keyword("delete")}
		if !e.Delete && !s.keyword("put") {
			s.fail("expected an event (put or delete), found %s", s.rest())
		}
		e.KV = s.pair()
		if s.keyword("prev") {
			e.Prev = new(s.pair())
		}
		r.Events = append(r.Events, e)
	}
	return watch, r
}
