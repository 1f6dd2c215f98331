package described

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

// simpleResponses says for some responses whether the fast path takes them.
var simpleResponses = map[string]bool{
	"HTTP/1.1 200 OK\r\nDate: today\r\nContent-Length: 2\r\n\r\nok":                true,
	"HTTP/1.1 404\r\ncontent-length: 0\r\nConnection: Keep-Alive\r\n\r\n":          true,
	"HTTP/1.1 204 No Content\r\n\r\n":                                              true,
	"HTTP/1.1 200 OK\r\n\r\n":                                                      false,
	"HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nok":                               false,
	"HTTP/1.1 100 Continue\r\nContent-Length: 0\r\n\r\n":                           false,
	"HTTP/1.1 307 Go\r\nContent-Length: 0\r\n\r\n":                                 false,
	"HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nok":                               false,
	"HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nok":                               false,
	"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n":                                     false,
	"HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nok":          false,
	"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n folded: 1\r\n\r\nok":                 false,
	"HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok":          false,
	"HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Encoding: gzip\r\n\r\nok":     false,
	"HTTP/1.1 200 OK\r\nContent-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\nok": false,
}

// The fast path either reads a response as net/http does, or consumes nothing.
func FuzzSimpleResponses(f *testing.F) {
	for wire := range simpleResponses {
		f.Add(wire)
	}
	f.Fuzz(func(t *testing.T, wire string) {
		in := bufio.NewReader(strings.NewReader(wire))
		in.Peek(1)
		got, simple := readSimpleResponse(in)
		if want, listed := simpleResponses[wire]; listed && simple != want {
			t.Fatalf("%q: simple is %v", wire, simple)
		}
		if !simple {
			if rest, _ := io.ReadAll(in); string(rest) != wire {
				t.Fatalf("%q: only %q is left", wire, rest)
			}
			return
		}
		response, err := http.ReadResponse(bufio.NewReader(strings.NewReader(wire)), nil)
		if err != nil || response.Close || in.Buffered() > 0 {
			t.Fatalf("%q: net/http has %+v, %v", wire, response, err)
		}
		want := Answer{Status: strconv.Itoa(response.StatusCode), Meaning: httpMeaning(response.StatusCode)}
		if err := want.readBody(response, nil); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v; want %+v, %v", wire, got, want, err)
		}
	})
}

func FuzzParseJSON(f *testing.F) {
	for _, seed := range []string{
		`{"ok":true,"header": {"index": 10, "term": 0},"error":null,"found":false,"value":"a b"}`, `{}`, `{"a":1,}`, `{"a":01}`, `{"a":1.5}`,
		`{"a":-1}`, `{"a":"\""}`, `{"a":[1]}`, `{"a":1,"a":2}`, `{"a":1}x`, `{"a":}`, `{"a" 1}`, `{"a":1`, `"a`, "\"\xff\"", "\"\n\"",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var want any
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber()
		decoder.Decode(&want)
		if got := parseJSON(text); !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %#v, want %#v", text, got, want)
		}
	})
}

// The fast path either reads a reply as readReply does, or consumes nothing.
func FuzzSimpleReplies(f *testing.F) {
	replies := map[string]bool{
		"+OK\r\n": true, "$-1\r\n": true, "$0\r\n\r\n": true, "$4\r\na\r\nb\r\n": true, "$1\r\nv\r\n+OK\r\n": true,
		"+OK": false, "+QUEUED\r\n": false, "$-2\r\n": false, "$2\r\nv\r\n": false, "$1\r\nvv\r\n": false, "$1\r\nv\r": false,
		"$9223372036854775807\r\n": false, "\r\n": false, ":1\r\n": false, "-ERR no\r\n": false,
	}
	for wire := range replies {
		f.Add(wire)
	}
	f.Fuzz(func(t *testing.T, wire string) {
		in, again := bufio.NewReader(strings.NewReader(wire)), bufio.NewReader(strings.NewReader(wire))
		in.Peek(1)
		got, simple := readSimpleReply(in)
		if want, listed := replies[wire]; listed && simple != want {
			t.Fatalf("%q: simple is %v", wire, simple)
		}
		if simple {
			if want, err := readAnyReply(again); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%q: got %+v; want %+v, %v", wire, got, want, err)
			}
		}
		left, _ := io.ReadAll(in)
		if want, _ := io.ReadAll(again); string(left) != string(want) {
			t.Errorf("%q: %q is left, want %q", wire, left, want)
		}
	})
}
