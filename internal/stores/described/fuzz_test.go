package described

import (
	"bufio"
	"context"
	"net"
	"strings"
	"testing"
	"unicode"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// Whatever a member sends in the trial and after it, a request gets a result, and the store's words in it are one short line.
func FuzzAnswers(f *testing.F) {
	for _, seed := range []string{
		"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok", "HTTP/1.0 200 OK\r\n\r\n" + `{"kvs": [{"k": "dg=="}], "term": 1}`,
		"HTTP/1.1 307 Go\r\nLocation: http://n2:2/\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\n\x1f\x8b",
		"+OK\r\n", "$3\r\nv.1\r\n", "*1\r\n$99999999999999999\r\n", "*2\r\n:-1\r\n-ERR \x1b\r\n", "-MOVED 7 n2:2\r\n",
		`{"src": "n2", "body": {"type": "read_ok", "in_reply_to": 1, "value": 1e99}}`,
	} {
		f.Add(seed, seed[:len(seed)-1])
	}
	f.Fuzz(func(t *testing.T, inTrial, later string) {
		for _, api := range fuzzedAPIs() {
			all := &Clients{API: api}
			opened, err := all.Open("n1", cluster.Way{}, "")
			if err != nil {
				t.Fatal(err)
			}
			member := &scripted{speak: opened.(*client).transports[api.Protocol].(*connections).speak}
			opened.(*client).transports[api.Protocol] = member
			for _, member.sends = range []string{inTrial, later} {
				for _, kind := range []history.Kind{history.Get, history.Put, history.CAS} {
					var trace Trace
					result := opened.Do(Traced(t.Context(), &trace), history.Request{Kind: kind, Key: "k", Value: "v.1", Expect: "v.0"})
					if len(result.Error) > 1000 || strings.ContainsFunc(result.Error, unicode.IsControl) {
						t.Errorf("the error is %q", result.Error)
					}
					if all.known.Load() == nil {
						all.Learn(trace)
					}
				}
				all.EndTrial()
			}
		}
	})
}

func fuzzedAPIs() (all []*API) {
	write, cas := &Call{Send: "PUT /{key} {value}"}, &Call{Send: "PUT /{key}?{expected} {value}"}
	all = []*API{
		{Protocol: HTTP, Calls: map[string]*Call{Read: {Send: "GET /{key}"}, Write: write, CAS: cas}, Doubtful: Conditions{{Says: "lost"}}},
		{Protocol: HTTP, Calls: map[string]*Call{Read: {Send: "GET /{key}", Value: "kvs.0.{key}", Encoding: "base64"}, Write: write}},
		{Protocol: Redis, Calls: map[string]*Call{CAS: cas}},
		{Protocol: Maelstrom, Calls: map[string]*Call{}},
	}
	for _, api := range all {
		api.Complete()
	}
	return all
}

// scripted is a member that sends the same bytes on each new connection.
type scripted struct {
	net.Conn
	speak func(*connection) exchanger
	sends string
}

func (s *scripted) Exchange(_ context.Context, r Request) (Answer, error) {
	return s.speak(&connection{Conn: s, in: bufio.NewReader(strings.NewReader(s.sends)), out: bufio.NewWriter(s)})(r)
}

func (*scripted) Write(p []byte) (int, error) { return len(p), nil }

func (*scripted) Close() error { return nil }
