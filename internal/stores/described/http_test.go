package described

import (
	"bufio"
	"errors"
	"strings"
	"testing"
)

func TestRequestsOnTheWire(t *testing.T) {
	const usual = " HTTP/1.1\r\nHost: kv\r\nUser-Agent: whitewater\r\nAccept-Encoding: identity\r\n"
	for _, c := range []struct{ line, header, body, want string }{
		{"GET /k", "", "", "GET /k" + usual + "\r\n"},
		{"GET /é", "", "", "GET /%C3%A9" + usual + "\r\n"},
		{"GET /k", "t", "v", "GET /k" + usual + "X-Token: t\r\nContent-Length: 1\r\n\r\nv"},
		{"POST /k", "", "", "POST /k" + usual + "Content-Length: 0\r\n\r\n"},
		{"PUT /k", "", "", "PUT /k" + usual + "Content-Length: 0\r\n\r\n"},
		{"GET /é%", "", "", ""},
		{"GET /k", "a\nb", "", ""},
		{"GET /k", " a", "", ""},
	} {
		r := Request{Words: strings.Fields(c.line), Body: c.body}
		if c.header != "" {
			r.Headers = map[string]string{"x-token": c.header}
		}
		var wire strings.Builder
		out := bufio.NewWriter(&wire)
		err := errors.Join(writeRequest(out, "kv", r), out.Flush())
		if wire.String() != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%q: got %q, %v", c, wire.String(), err)
		}
	}
}
