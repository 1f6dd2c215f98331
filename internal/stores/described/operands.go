package described

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"strconv"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
)

// operand returns the value of a placeholder.
func (x *exchange) operand(name string) (text string) {
	c, r := x.client, &x.request
	switch name {
	case "key":
		text = x.key
	case "value":
		text = r.Value
	case "expected":
		text = r.Expect
	case "level":
		return c.level
	case "request":
		return strconv.FormatInt(x.operation.Number, 10)
	case "client":
		return strconv.FormatInt(x.operation.Client, 10)
	case "sequence":
		return strconv.FormatInt(x.operation.Sequence, 10)
	}
	switch earlier := reference(name); earlier.source() {
	case Init:
		return x.initial[earlier]
	case Read:
		return x.version[earlier]
	case Login:
		if x.token != nil {
			return x.token.values[earlier]
		}
	}
	if isSecret(name) {
		return c.API.Secrets[strings.TrimPrefix(name, "env.")]
	}
	for _, given := range r.Then {
		if given.Key == name {
			return given.Value
		}
	}
	if c.API.Protocol == Maelstrom {
		return c.numbers.of(text)
	}
	return text
}

// UsePlainKeys has clients send keys that only have small letters and digits, for a store that doesn't take others.
func (all *Clients) UsePlainKeys() { all.plainKeys.Store(true) }

func (c *client) keyFor(r *history.Request) string {
	if r.Kind == history.Call || !c.plainKeys.Load() {
		return r.Key
	}
	return PlainKey(r.Key)
}

// PlainKey writes each byte of a key that isn't a digit or one of the letters a to y as z and its code: a/b becomes az2fb.
func PlainKey(key string) string {
	const digits = "0123456789abcdef"
	plain := make([]byte, 0, 64)
	for _, c := range []byte(key) {
		if c >= 'a' && c < 'z' || c >= '0' && c <= '9' {
			plain = append(plain, c)
		} else {
			plain = append(plain, 'z', digits[c>>4], digits[c&15])
		}
	}
	return string(plain)
}

// ShareStore prepares the clients for a store that others have used. No request may be in flight.
//
// {request} and {client} continue from a random number, because the store would drop a request with an earlier client's numbers as a
// duplicate. They still fit into a signed 32-bit field.
func (all *Clients) ShareStore() {
	const lowest, choices = 1 << 29, 1 << 30
	var random [4]byte
	rand.Read(random[:])
	start := lowest + int64(binary.BigEndian.Uint32(random[:])%choices)

	all.requests.Store(start)
	all.sessions.mu.Lock()
	defer all.sessions.mu.Unlock()
	all.sessions.count, all.sessions.idle = start, nil
}

// identify returns the numbers of an operation, which are the same in all of its attempts.
func (c *client) identify(ctx context.Context, f *form) (op leaders.Operation) {
	shared := leaders.OperationOf(ctx)
	if shared != nil && shared.Number != 0 {
		return *shared
	}
	op = c.newOperation(f)
	if shared != nil {
		*shared = op
	}
	return op
}

func (c *client) newOperation(f *form) (op leaders.Operation) {
	if f.sessions {
		op = c.sessions.take()
	}
	op.Number = c.requests.Add(1)
	return op
}

// sessions are the clients that a store sees in {client}. Each has one operation at a time, and counts them in {sequence}, as stores expect
// that drop a request whose number isn't the client's highest. A session whose operation has had no definite answer is never used again.
type sessions struct {
	mu    sync.Mutex
	count int64
	idle  []leaders.Operation // the last operation of each
}

func (s *sessions) take() (op leaders.Operation) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last := len(s.idle) - 1; last >= 0 {
		op, s.idle = s.idle[last], s.idle[:last]
	} else {
		s.count++
		op.Client = s.count
	}
	op.Sequence++
	return op
}

func (s *sessions) put(op leaders.Operation) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idle = append(s.idle, op)
}
