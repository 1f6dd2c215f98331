package history

import (
	"cmp"
	"slices"
	"sync"
)

// sharedBytes is from which length on a value is kept once.
const sharedBytes = 1 << 10

// values keeps one copy of what a history says again and again: of each large value, which comes in the answer to its
// replacement, in the events of every watch, and in every member's log; of the requests in those logs; and of the events
// that several watches are sent. The zero value is ready.
type values struct {
	mu     sync.Mutex
	known  map[string]string
	log    *WAL // of the first member
	recent [recentEvents][]Event
}

// recentEvents is how many revisions the watches of a cluster are apart at most, in ordinary times.
const recentEvents = 1 << 10

func (v *values) share(s *string) {
	if len(*s) < sharedBytes {
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	one, ok := v.known[*s]
	if !ok {
		if v.known == nil {
			v.known = map[string]string{}
		}
		one = *s
		v.known[one] = one
	}
	*s = one
}

func (v *values) request(r *Request) {
	v.share(&r.Value)
	v.share(&r.Expect)
	for i := range r.If {
		v.share(&r.If[i].Value)
	}
	for i := range r.Then {
		v.request(&r.Then[i])
	}
	for i := range r.Else {
		v.request(&r.Else[i])
	}
}

// result shares an answer's values. Its lists are replaced, not changed: a store may have given them to others as well.
func (v *values) result(r *Result) {
	r.KVs, r.Prev = v.pairs(r.KVs), v.pairs(r.Prev)
	if len(r.Responses) > 0 {
		r.Responses = slices.Clone(r.Responses)
	}
	for i := range r.Responses {
		v.result(&r.Responses[i])
	}
}

func (v *values) pairs(list []KV) []KV {
	if !slices.ContainsFunc(list, large) {
		return list
	}
	list = slices.Clone(list)
	for i := range list {
		v.share(&list[i].Value)
	}
	return list
}

func large(kv KV) bool { return len(kv.Value) >= sharedBytes }

// response shares a watch's events and their values, as result does.
func (v *values) response(r *WatchResponse) {
	if len(r.Events) == 0 {
		return
	}
	r.Events = v.ofEvents(r.Events) // first, or the recent lists would keep their own copies
	v.events(r)
}

// ofEvents is pairs for a list of events.
func (v *values) ofEvents(list []Event) []Event {
	if !slices.ContainsFunc(list, func(e Event) bool { return large(e.KV) || e.Prev != nil && large(*e.Prev) }) {
		return list
	}
	list = slices.Clone(list)
	for i := range list {
		e := &list[i]
		v.share(&e.KV.Value)
		if e.Prev != nil {
			prev := *e.Prev
			v.share(&prev.Value)
			e.Prev = &prev
		}
	}
	return list
}

// events gives the response the list of another watch if that says the same.
func (v *values) events(r *WatchResponse) {
	v.mu.Lock()
	defer v.mu.Unlock()
	known := &v.recent[uint64(r.Events[0].KV.Mod)%recentEvents]
	if slices.EqualFunc(*known, r.Events, func(a, b Event) bool { return a.same(&b) }) {
		r.Events = *known
		return
	}
	*known = r.Events
}

func (v *values) evidence(e *Evidence) {
	for _, era := range e.Earlier {
		for i := 0; era.WAL != nil && i < len(era.WAL.Entries); i++ {
			if r := era.WAL.Entries[i].Request; r != nil {
				v.request(r)
			}
		}
	}
	if e.WAL == nil {
		return
	}
	v.mu.Lock()
	first := v.log
	if first == nil {
		v.log = e.WAL
	}
	v.mu.Unlock()
	for i := range e.WAL.Entries {
		one := &e.WAL.Entries[i]
		if one.Request == nil {
			continue
		}
		if first != nil {
			if other := first.request(one); other != nil {
				one.Request = other
				continue
			}
		}
		v.request(one.Request)
	}
}

// request is what the same entry asks for in this log; nil if the log doesn't have it.
func (w *WAL) request(e *Entry) *Request {
	i, found := slices.BinarySearchFunc(w.Entries, e.Index, func(e Entry, index uint64) int { return cmp.Compare(e.Index, index) })
	if !found || w.Entries[i].Term != e.Term || w.Entries[i].Digest != e.Digest {
		return nil
	}
	return w.Entries[i].Request
}

// largeValues has the last few very large values that the readers of a file have parsed. Each comes again a dozen times: in the events of
// every watch and replay, and in the answer to its replacement. A nil one keeps nothing.
type largeValues struct {
	mu   sync.Mutex
	last [8]string
	next int
}

// largeBytes is the length from which on a value counts as very large.
const largeBytes = 64 << 10

// find returns the value with this text; "" if there is none.
func (l *largeValues) find(text []byte) string {
	if l == nil || len(text) < largeBytes {
		return ""
	}
	l.mu.Lock()
	last := l.last
	l.mu.Unlock()
	for _, value := range last {
		if value == string(text) {
			return value
		}
	}
	return ""
}

// add keeps a value if it is very large, and returns it.
func (l *largeValues) add(value string) string {
	if l != nil && len(value) >= largeBytes {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.last[l.next], l.next = value, (l.next+1)%len(l.last)
	}
	return value
}
