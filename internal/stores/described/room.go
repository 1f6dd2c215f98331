package described

import (
	"errors"
	"io"
)

const (
	// AnswerBytes limits an answer. It is more than the largest value in any encoding.
	AnswerBytes = 160 << 20
	// ownBytes is how long each answer may be, besides a value of the load, without taking anything from the others.
	ownBytes = 64 << 10
	// sharedBytes is what all longer answers of a run may have together, besides sharedValues of the longest value that was sent.
	sharedBytes, sharedValues = 32 << 20, 8
	// copies is how many times its size a value may need in an answer: it can be there twice, and in hexadecimal digits.
	copies = 4
)

var errLongAnswer = errors.New("the response is too long")

// Room is the memory for the answers to one request. Without a limit for all clients together, a store whose answers never end could fill
// the machine. A nil Room only has the limit for one answer.
type Room struct {
	clients        *Clients
	used, borrowed int64
}

// take reports whether there is room for some more bytes.
func (r *Room) take(bytes int64) bool {
	if r == nil {
		return true
	}
	if r.used+bytes > AnswerBytes {
		return false
	}
	all, need := r.clients, max(0, r.used+bytes-r.own()-r.borrowed)
	if need > 0 {
		total := all.borrowed.Add(need)
		if total > sharedBytes+sharedValues*copies*all.sent.longest.Load() {
			all.borrowed.Add(-need)
			return false
		}
	}
	r.used, r.borrowed = r.used+bytes, r.borrowed+need
	return true
}

// Reserve returns how long an answer may be, for a transport that must know that in advance.
func (r *Room) Reserve() int {
	if r == nil {
		return AnswerBytes
	}
	const usual = 4 << 20 // gRPC's default
	bytes := min(AnswerBytes, max(usual, ownBytes+copies*r.clients.sent.longest.Load()))
	granted := r.take(bytes)
	if granted {
		return int(bytes)
	}
	return int(r.own())
}

func (r *Room) own() int64 { return ownBytes + copies*r.clients.ValueBytes }

func (r *Room) release() {
	if r.borrowed > 0 {
		r.clients.borrowed.Add(-r.borrowed)
	}
	r.used, r.borrowed = 0, 0
}

// limitedReader reads for as long as there is room.
type limitedReader struct {
	from io.Reader
	room *Room
	full bool
}

func (l *limitedReader) Read(p []byte) (int, error) {
	n, err := l.from.Read(p)
	l.full = l.full || !l.room.take(int64(n))
	if l.full {
		return 0, errLongAnswer
	}
	return n, err
}
