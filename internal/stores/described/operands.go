package described

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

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

// ShareStore prepares the clients for a store that others have used: {request} and {client} continue from a random number. No request may be
// in flight.
func (all *Clients) ShareStore() { all.requests.Store(all.sessions.StartAtRandom()) }

// identify returns the numbers of an operation, which are the same in all of its attempts.
func (c *client) identify(ctx context.Context, f *form) leaders.Operation {
	return leaders.Identify(ctx, func() leaders.Operation { return c.newOperation(f) })
}

func (c *client) newOperation(f *form) (op leaders.Operation) {
	if f.sessions {
		op = c.sessions.Take()
	}
	op.Number = c.requests.Add(1)
	return op
}

// CheckSessions reports the writes in which a store couldn't recognize a retry.
func (a *API) CheckSessions(say func(field string, err error)) {
	for _, name := range []string{Write, CAS, Delete, Append} {
		if a.Calls[name] == nil {
			continue
		}
		for _, level := range append([]string{""}, slices.Sorted(maps.Keys(a.Calls[name].Levels))...) {
			f, err := a.formOf(name, level)
			if err != nil {
				break // Check reports that
			}
			if sent := f.placeholders(); !slices.Contains(sent, "client") || !slices.Contains(sent, "sequence") {
				say(name, fmt.Errorf("%q needs both {client} and {sequence}, because the store promises %s", f.text, history.ExactlyOnce))
				break
			}
		}
	}
}
