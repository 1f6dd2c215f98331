package history

import (
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
)

// Requests and answers survive the way to a client program and back. Only an answer's own flag for the links does not: a
// client can't say that of itself.
func TestExchangedLines(t *testing.T) {
	r := random{rand.New(rand.NewPCG(1, 2))}
	for i := range 20_000 {
		req := r.request(2)
		id, back, err := DecodeRequest(AppendRequest(nil, i, req))
		if err != nil || id != i || !reflect.DeepEqual(back, req) {
			t.Fatalf("request %d: %v\n%s\n%+v\n%+v", id, err, AppendRequest(nil, i, req), req, back)
		}
		res := r.result(req, 0)
		res.Unasked = false
		if req.Kind == CAS && !res.Succeeded && len(res.KVs) == 0 {
			res.Header.Revision = 0 // says nothing of the key
		}
		line := AppendAnswer(nil, i, req, res)
		id, got, err := DecodeAnswer(line, func(int) (Request, bool) { return req, true })
		if err != nil || id != i || !reflect.DeepEqual(got, res) {
			t.Fatalf("answer %d: %v\n%s\n%+v\n%+v", id, err, line, res, got)
		}
	}
}

// What client programs may answer, and what is refused with which reason.
func TestDecodeAnswer(t *testing.T) {
	get, cas := Request{Kind: Get, Key: "x"}, Request{Kind: CAS, Key: "x", Expect: "1", Value: "2"}
	for _, c := range []struct {
		req        Request
		line, want string // want is the result's text, or the error
	}{
		{get, `{"index":3,"type":"ok","value":"7"}`, `7`},
		{get, `{"index":3,"type":"ok","value":7,"mod":5,"rev":9}`, `7 mod=5 rev=9`},
		{get, `{"index":3,"type":"ok","value":null}`, `absent`},
		{get, `{"index":3,"type":"invoke","f":"read","key":"x"}`, `unknown type "invoke" in a response; allowed: ok, fail, info`},
		{get, `{"index":3,"type":"ok"}`, `the response to a read has no "value"`},
		{get, `{"index":3,"type":"ok","value":"7","color":1}`, `unknown field "color" in a response`},
		{get, `{"index":3,"type":"ok","value":"7","unasked":true}`, `unknown field "unasked"`},
		{get, `{"index":3,"type":"ok","value":"7"} more`, `expected the end of the line`},
		{get, `{"index":3,"type":"info","error":"timeout"}`, `unknown timeout`},
		{get, `{"type":"ok","value":"7"}`, `a response without "index"`},
		{get, `{"index":-3,"type":"ok"}`, `index -3 is negative`},
		{get, `{"index":3}`, `a response without "type"`},
		{get, `Connecting…`, `expected '{'`},
		{cas, `{"index":3,"type":"ok","f":"cas","key":"x","value":["1","2"],"won":true}`, `ok`},
		{cas, `{"index":3,"type":"ok","rev":8}`, `lost`},
		{cas, `{"index":3,"type":"ok","rev":8,"kvs":[]}`, `lost absent rev=8`},
		{cas, `{"index":3,"type":"fail","error":"refused"}`, `fail refused`},
	} {
		_, res, err := DecodeAnswer([]byte(c.line), func(id int) (Request, bool) { return c.req, id == 3 })
		got := ""
		if err != nil {
			got = err.Error()
		} else {
			t := &text{}
			t.result(c.req, res, false)
			got = strings.TrimSpace(string(t.b))
		}
		if err != nil && !strings.Contains(got, c.want) || err == nil && got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.line, got, c.want)
		}
	}
}

// No line of a client program may do harm, and each either is an error or an answer with an index.
func FuzzDecodeAnswer(f *testing.F) {
	for _, line := range []string{`{"index":3,"type":"ok","value":"7","mod":5,"rev":9}`, `{"index":1,"type":"fail","error":"x"}`,
		`{"index":3,"type":"ok","kvs":[{"key":"a","value":{"base64":"/w=="}}]}`, `{"index":`, `[]`, "", `{"index":3,"type":"ok","type":"fail"}`} {
		for kind := range kinds {
			f.Add([]byte(line), uint8(kind))
		}
	}
	f.Fuzz(func(t *testing.T, line []byte, kind uint8) {
		req := Request{Kind: Kind(kind % uint8(kinds)), Key: "x"}
		id, res, err := DecodeAnswer(line, func(int) (Request, bool) { return req, true })
		if err != nil {
			return
		}
		if id < 0 || res.Unasked {
			t.Fatalf("%q: id %d, %+v", line, id, res)
		}
		again, back, err := DecodeAnswer(AppendAnswer(nil, id, req, res), func(int) (Request, bool) { return req, true })
		if err != nil || again != id || !reflect.DeepEqual(back, res) {
			t.Fatalf("%q: %v\n%+v\n%+v", line, err, res, back)
		}
	})
}
