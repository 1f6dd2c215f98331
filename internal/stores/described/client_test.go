package described_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/scenarios"
)

const (
	head      = "version: 1\ncommand: [kv]\n"
	plainHTTP = "api: http\nread: GET /{key}\nwrite: PUT /{key} {value}\ncas: PUT /{key}?if={expected} {value}\n"
	jsonHTTP  = "api: http\nwrite: PUT /{key} {value}\nread:\n  send: GET /{key}\n  value: kvs.0.{key}\n"
	redis     = "api: redis\ncas: CAS {key} {expected} {value}\n"
)

func open(t testing.TB, description string, server net.Listener) cluster.Client {
	store, err := scenarios.ParseTarget("kv.yaml", []byte(head+description), scenarios.Names{})
	if err != nil {
		t.Fatal(err)
	}
	way := cluster.Way{Endpoint: server.Addr().String(), Addresses: map[string]history.NodeID{"127.0.0.1:2": "n2"}}
	client, err := (&described.Clients{API: store.Described}).Open("n1", way, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}

func TestWhatAnswersMean(t *testing.T) {
	response := func(status, body string) string {
		return fmt.Sprintf("HTTP/1.1 %s\r\nContent-Length: %d\r\n\r\n%s", status, len(body), body)
	}
	const toMember, toPage = "\r\nLocation: http://localhost:2/k1", "\r\nLocation: /done"
	const get, put, cas = history.Get, history.Put, history.CAS
	for _, c := range []struct {
		description  string
		kind         history.Kind
		answer, want string
	}{
		{plainHTTP, get, response("200", "v\n"), "ok v"},
		{plainHTTP, get, "HTTP/1.1 100 Continue\r\n\r\n" + response("200", "v"), "ok v"},
		{plainHTTP, get, response("404", "no such key"), "ok"},
		{plainHTTP, get, strings.TrimSuffix(response("200", "value"), "ue"), "unknown"},
		{plainHTTP, put, response("204", ""), "ok"},
		{plainHTTP, put, response("202", ""), "unknown"},
		{plainHTTP, put, response("404", ""), "unknown"},
		{plainHTTP, put, response("503", "timeout"), "unknown"},
		{plainHTTP, put, response("200", `{"results": [{"error": "leadership lost"}]}`), "unknown"},
		{plainHTTP, put, response("200", `{"success": false}`), "unknown"},
		{plainHTTP, put, response("307"+toMember, ""), "failed"},
		{plainHTTP, put, response("302"+toMember, ""), "failed"},
		{plainHTTP, put, response("302"+toPage, ""), "unknown"},
		{plainHTTP, put, "", "unknown"},
		{plainHTTP + "not-leader: not leader", put, response("200", "Not leader."), "failed"},
		{plainHTTP + "not-leader: { status: 503, says: leader }", put, response("503", "timeout"), "unknown"},
		{plainHTTP + "not-leader: nil", get, response("200", "a.1.2-x.nil.y"), "ok a.1.2-x.nil.y"},
		{plainHTTP, cas, response("200", "true"), "ok won"},
		{plainHTTP, cas, response("200", "false"), "ok"},
		{plainHTTP, cas, response("412", ""), "ok"},
		{plainHTTP, cas, response("409", ""), "unknown"},
		{jsonHTTP, get, response("200", `{"kvs": [{"k1": "v"}]}`), "ok v"},
		{jsonHTTP, get, response("200", `{"kvs": []}`), "ok"},
		{jsonHTTP, get, response("200", `{"error": "timeout"}`), "unknown"},
		{jsonHTTP, get, response("200", `<html>`), "unknown"},
		{jsonHTTP + "  encoding: base64", get, response("200", `{"kvs": [{"k1": "dg=="}]}`), "ok v"},
		{jsonHTTP + "  absent: { field: found, is: false }", get, response("200", `{"found": false}`), "ok"},
		{jsonHTTP + "  absent: { field: found, is: false }", get, response("200", `{"found": false, "error": "timeout"}`), "unknown"},
		{jsonHTTP + "  absent: { field: kvs, is: '' }", get, response("500", `{}`), "unknown"},
		{redis, get, "$1\r\nv\r\n", "ok v"},
		{redis, get, "$-1\r\n", "ok"},
		{redis, get, "$99999999999999\r\n", "unknown"},
		{redis, put, "-MOVED 7 127.0.0.1:2\r\n", "failed"},
		{redis, put, "-TIMEOUT not committed\r\n", "unknown"},
		{redis, put, "-CLUSTERDOWN leadership lost while committing log\r\n", "unknown"},
		{redis + "doubtful: MOVED", put, "-MOVED 7 127.0.0.1:2\r\n", "unknown"},
		{redis, cas, ":0\r\n", "ok"},
		{redis, cas, ":1\r\n", "ok won"},
		{"api: maelstrom", put, `{"body": {"type": "error", "code": 11, "in_reply_to": 1}}`, "failed"},
		{"api: maelstrom", put, `{"body": {"type": "error", "code": 13, "in_reply_to": 1}}`, "unknown"},
		{"api: maelstrom", put, `{"body": {"type": "write_ok", "in_reply_to": 7}}`, "unknown"},
	} {
		server, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		go func() {
			if conn, err := server.Accept(); err == nil {
				bufio.NewReader(conn).ReadByte()
				io.WriteString(conn, c.answer)
				conn.Close()
			}
		}()
		result := open(t, c.description, server).Do(t.Context(), history.Request{Kind: c.kind, Key: "k1", Value: "new", Expect: "old"})
		server.Close()
		got := []string{"unknown", "ok", "failed"}[result.Outcome]
		if result.Succeeded {
			got += " won"
		}
		for _, kv := range result.KVs {
			got += " " + kv.Value
		}
		if got != c.want {
			t.Errorf("%s answered with %q: got %s (%s), want %s", c.kind, c.answer, got, result.Error, c.want)
		}
	}
}

func TestKeysAndValuesStayData(t *testing.T) {
	arrived, routes := make(chan []string, 1), http.NewServeMux()
	routes.HandleFunc("/kv/{key}", func(_ http.ResponseWriter, r *http.Request) {
		body := map[string]string{"v": r.PostFormValue("v")}
		json.NewDecoder(r.Body).Decode(&body)
		arrived <- []string{r.PathValue("key"), r.URL.Query().Get("q"), body["v"]}
	})
	server := httptest.NewServer(routes)
	defer server.Close()
	rng, parts := rand.New(rand.NewPCG(1, 2)), strings.Split(`a/|.|?|#|%2F|&v=|+| |"|\|{value}|é|`+"\r\nx|\x00", "|")
	text := func() string { return parts[rng.IntN(len(parts))] + parts[rng.IntN(len(parts))] }
	for _, body := range []string{`{"v":"{value}"}`, "v={value}"} {
		client := open(t, "api: http\nread: GET /{key}\nwrite: POST /kv/{key}?q={value} "+body, server.Listener)
		for range 300 {
			r := history.Request{Kind: history.Put, Key: text(), Value: text()}
			if result := client.Do(t.Context(), r); result.Outcome != history.OK {
				t.Fatalf("%s: %s", r, result.Error)
			}
			if got := <-arrived; !slices.Equal(got, []string{r.Key, r.Value, r.Value}) {
				t.Fatalf("%s arrived as %q", r, got)
			}
		}
	}
}

// The server only answers when it has all requests. It then drops one on a connection that was used before, which
// http.Transport would send again, because it is a GET.
func TestWritesAreConcurrentAndSentOnce(t *testing.T) {
	const together = 8
	var arrived atomic.Int64
	var waiting, sending sync.WaitGroup
	waiting.Add(together)
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		if arrived.Add(1) > together {
			panic(http.ErrAbortHandler)
		}
		waiting.Done()
		waiting.Wait()
	}))
	defer server.Close()
	client := open(t, "api: http\nread: GET /{key}\nwrite: GET /set/{key}/{value}", server.Listener)
	write := history.Request{Kind: history.Put, Key: "k", Value: "v"}
	for range together {
		sending.Go(func() { client.Do(t.Context(), write) })
	}
	sending.Wait()
	if result := client.Do(t.Context(), write); result.Outcome != history.Unknown || arrived.Load() != together+1 {
		t.Errorf("%+v after %d requests", result, arrived.Load())
	}
}

func TestWrongDescriptions(t *testing.T) {
	const reading = "api: http\nread: GET /{key}\n"
	for description, want := range map[string]string{
		"api: http":                   "3:6: api: http needs the fields read and write",
		reading + "write: PUT /{key}": "5:8: write: the request must have {value}",
		reading + "write: PUT /{key}?{client} {value}\npromises: [exactly-once]": `5:8: write: "PUT /{key}?{client} {value}" needs both {client} and {sequence}`,
		"api: maelstrom\npromises: [exactly-once]":                               "promises: exactly-once needs writes with a client and a sequence number",
		reading + "write: PUT /{key} {val}":                                      "unknown placeholder {val}",
		reading + "write: PUT http://a/{key} {value}":                            "expected a method, a path, and any body",
		reading + `write: PUT /{key} {"v":{value}}`:                              "is not valid JSON",
		plainHTTP + "not-leader: {}":                                             "expected a status",
		plainHTTP + "join: POST /{address.raft}":                                 `unknown port "raft"`,
		plainHTTP + "proto: kv.proto":                                            "it needs api: grpc",
		jsonHTTP + "  levels: { a: 'GET /{key}' }":                               `unknown level "a"`,
		"client: c\nread: GET /{key}":                                            "read: it needs api",
		"api: maelstrom\nports: [a]":                                             "only communicates over stdin and stdout",
	} {
		_, err := scenarios.ParseTarget("kv.yaml", []byte(head+description), scenarios.Names{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot %v\nwant %s", description, err, want)
		}
	}
}
