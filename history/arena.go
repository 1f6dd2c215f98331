package history

import (
	"hash/maphash"
	"strings"
)

// arena makes room for many small things at a time, because a history has millions of them and each allocation costs. They
// share memory: none is freed before all are. A nil arena allocates each by itself.
type arena struct {
	ops       []Op
	responses []WatchResponse
	pairs     []KV
	events    []Event
	requests  []Request
	text      strings.Builder
	heard     [heardLists]heard
	entries   []Entry           // of the log that is being read
	large     map[string]string // slabs keep what they point to, also after a Journal has replaced it by its own copy
}

// heard is a list of events with its text. Every member's watches send the same ones, so most are parsed only once.
type heard struct {
	text   []byte
	events []Event
}

// heardLists is how many lists are remembered: watches of different members are a few milliseconds apart.
const heardLists = 128

// slabLength is how many things an arena makes room for at a time, and slabBytes how much text.
const (
	slabLength = 64
	slabBytes  = 8 << 10
)

// place is room for one thing in a slab.
func place[T any](slab *[]T) *T {
	if len(*slab) == cap(*slab) {
		*slab = make([]T, 0, slabLength)
	}
	*slab = (*slab)[:len(*slab)+1]
	return &(*slab)[len(*slab)-1]
}

// list is an empty list with room for one thing: most lists have no more.
func list[T any](slab *[]T) []T {
	place(slab)
	n := len(*slab)
	return (*slab)[n-1 : n-1 : n]
}

func (a *arena) op() *Op {
	if a == nil {
		return &Op{}
	}
	return place(&a.ops)
}

func (a *arena) response() *WatchResponse {
	if a == nil {
		return &WatchResponse{}
	}
	return place(&a.responses)
}

func (a *arena) request() *Request {
	if a == nil {
		return &Request{}
	}
	return place(&a.requests)
}

func (a *arena) pair(kv KV) []KV {
	if a == nil {
		return []KV{kv}
	}
	return append(list(&a.pairs), kv)
}

// event is the list with one more event.
func (a *arena) event(events []Event, e Event) []Event {
	if a != nil && events == nil {
		events = list(&a.events)
	}
	return append(events, e)
}

// remembered is the place for a list of events that the text begins with.
func (a *arena) remembered(text []byte) *heard {
	return &a.heard[maphash.Bytes(heardSeed, text[:min(len(text), 64)])%heardLists]
}

var heardSeed = maphash.MakeSeed()

// string is the text as a string. Long ones stand alone, because some are kept once for all (see values).
func (a *arena) string(text []byte) string {
	if a != nil && len(text) >= largeBytes {
		return a.once(text)
	}
	if a == nil || len(text) > slabBytes/64 {
		return string(text)
	}
	if a.text.Cap()-a.text.Len() < len(text) {
		a.text = strings.Builder{}
		a.text.Grow(slabBytes)
	}
	start := a.text.Len()
	a.text.Write(text)
	return a.text.String()[start:]
}

// once returns the same string whenever it gets the same text.
func (a *arena) once(text []byte) string {
	s, known := a.large[string(text)]
	if !known {
		if a.large == nil {
			a.large = map[string]string{}
		}
		s = string(text)
		a.large[s] = s
	}
	return s
}
