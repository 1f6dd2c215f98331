package described_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// clientsOf returns the clients of a description, and one of them for a server.
func clientsOf(t *testing.T, description string, serve http.HandlerFunc) (*described.Clients, cluster.Client) {
	store, err := scenarios.ParseTarget("kv.yaml", []byte(head+description), scenarios.Names{})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(serve)
	t.Cleanup(server.Close)
	all := &described.Clients{API: store.Described}
	members := map[string]history.NodeID{"127.0.0.1:8001": "n1", "127.0.0.1:8002": "n2"}
	client, err := all.Open("n1", cluster.Way{Endpoint: server.Listener.Addr().String(), Addresses: members}, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return all, client
}

// afterTrial returns the result for a response that follows three others in a trial. Those have a counter for %d.
func afterTrial(t *testing.T, description string, kind history.Kind, trial, later string) history.Result {
	t.Helper()
	var answer atomic.Value
	all, client := clientsOf(t, description, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, answer.Load().(string)) })
	request := history.Request{Kind: kind, Key: "k1", Value: map[history.Kind]string{history.Put: "130", history.CAS: "trial.0"}[kind]}
	for i := range 3 {
		var trace described.Trace
		answer.Store(strings.ReplaceAll(trial, "%d", fmt.Sprint(i+1)))
		if result := client.Do(described.Traced(t.Context(), &trace), request); result.Outcome != history.OK {
			t.Errorf("the trial fails with %s for\n%s", result.Error, description)
		}
		all.Learn(trace)
	}
	all.EndTrial()
	answer.Store(later)
	return client.Do(t.Context(), request)
}

// readings returns the recorded reading of a result, and the other one if it is ambiguous.
func readings(result history.Result) string {
	got := result.Outcome.String()
	for _, kv := range result.KVs {
		got += " " + kv.Value
	}
	switch {
	case result.Ambiguous() && result.Outcome == history.OK:
		got += " or unknown"
	case result.Ambiguous():
		got = strings.TrimSpace(got + " or " + result.Said.Ambiguous.Outcome + " " + result.Said.Ambiguous.Value)
	case result.Said != nil && result.Said.Rule != "":
		got += " by " + result.Said.Rule
	}
	return got
}

func TestOnlyFamiliarAnswersAreDefinite(t *testing.T) {
	const get, put = history.Get, history.Put
	for _, c := range []struct {
		description        string
		kind               history.Kind
		trial, later, want string
	}{
		{plainHTTP, put, "ok", "ok", "ok"},
		{plainHTTP, put, "stored k1 at %d", "stored k1 at 4711", "ok"},
		{plainHTTP, put, "%d", "4711", "ok"},
		{"api: http\nread: GET /{key}\nwrite: { send: 'PUT /{key} {value}', ok: 200 }", put, "ok", "done", "ok by write.ok in line 5"},

		// Indexes, terms, ports, members, and durations are recognized under any name.
		{plainHTTP, put, `{"a": %d}`, `{"a": 130}`, "ok"},
		{plainHTTP, put, `{"a": %d, "b": 1}`, `{"a": 9, "b": 2}`, "ok"},
		{plainHTTP, put, `{"a": 8001}`, `{"a": 8002}`, "ok"},
		{plainHTTP, put, `{"a": "n1", "b": "10276657743932975437"}`, `{"a": "n2", "b": "9372538179322589801"}`, "ok"},
		{plainHTTP, put, `{"a": 0.1}`, `{"a": 2.5}`, "ok"},
		{plainHTTP, put, `{"ok": true, "a": 0, "b": 2}`, `{"ok": true, "a": 500, "b": 0, "c": "n1"}`, "ok"},
		{plainHTTP, put, `{"ok": true}`, `{"ok": true, "c": "n2"}`, "ok or unknown"},

		{plainHTTP, put, "ok", "error", "unknown"},
		{plainHTTP, put, "%d", "-1", "unknown"},
		{plainHTTP, put, `{"code": 200, "index": %d}`, `{"code": 500, "index": 9}`, "unknown"},
		{plainHTTP, put, `{"code": 0, "index": %d}`, `{"code": 5, "index": 9}`, "unknown"},
		{plainHTTP, put, `{}`, `{"wrongLeader": true}`, "unknown"},
		{plainHTTP, put, `{"ok": true}`, `{"ok": false}`, "unknown"},

		{plainHTTP, put, "ok", "done", "ok or unknown"},
		{plainHTTP, put, `{"ok": true, "role": "leader"}`, `{"ok": true, "role": "follower"}`, "ok or unknown"},
		{plainHTTP, put, `{"raftTerm": 1, "leader_id": 0, "took_ms": 0}`, `{"raftTerm": 2, "leader_id": 1, "took_ms": 3}`, "ok or unknown"},
		{plainHTTP, put, `{"a": 1}`, `{"a": 2}`, "ok or unknown"},
		{plainHTTP, put, `{"msg": "saved"}`, `{"msg": "saved", "note": "n3 failed"}`, "unknown or ok"},
		{plainHTTP, put, `{"via": "leader"}`, `{"via": "failover"}`, "unknown or ok"},
		{plainHTTP, put, "ok", "queued", "unknown or ok"},
		{plainHTTP, put, "ok", "", "unknown or ok"},
		{plainHTTP, put, "ok", "ok, but replication failed", "unknown or ok"},
		{plainHTTP, put, `{"error": null, "ok": true}`, `{"error": nu`, "unknown or ok"},
		{plainHTTP, put, `{"index": %d}`, `{"index": 0}`, "unknown or ok"},
		{plainHTTP, put, `{"index": %d}`, `{"index": 9, "note": "n3 timed out"}`, "unknown or ok"},
		{plainHTTP, put, `{"code": 1, "index": %d}`, `{"code": 2, "index": 9}`, "unknown or ok"},
		{plainHTTP, put, `{"ok": true, "errors": 0}`, `{"ok": true, "errors": 2}`, "unknown or ok"},
		{plainHTTP, history.CAS, "true", "maybe", "unknown or won"},
		{plainHTTP, history.CAS, "false", "0 ", "ok"},

		{plainHTTP, get, "trial.%d\n", "7f3a.1.2\n", "ok 7f3a.1.2"},
		{plainHTTP, get, "trial.%d", "7f3a.1.2\n", "ok 7f3a.1.2\n"},
		{plainHTTP, get, "trial.%d", "\x00\x00", "ok \x00\x00"},
		{plainHTTP, get, "trial.%d", "no leader for 5 s", "unknown or ok no leader for 5 s"},
		{plainHTTP, get, "trial.%d", "", "unknown or ok"},
		{plainHTTP, get, "", "None", "unknown or ok None"},
		{jsonHTTP, get, `{"kvs": [{"k1": "trial.%d"}]}`, `<html>`, "unknown or ok <html>"},
		{jsonHTTP, get, `{"kvs": [{"k1": "trial.%d"}]}`, `{"kvs": [{"k1": "7f3a.1.2"}], "stale": true}`, "ok 7f3a.1.2 or unknown"},
	} {
		result := afterTrial(t, c.description, c.kind, c.trial, c.later)
		if got := readings(result); got != c.want {
			t.Errorf("%q after %q: got %q, want %q", c.later, c.trial, got, c.want)
		}
		if !result.Ambiguous() {
			continue
		}
		// Either line settles the response when it is pasted into the target file, and the trial still works.
		for line, want := range map[string]history.Outcome{result.Said.Ambiguous.IfServed: history.OK, result.Said.Ambiguous.IfError: history.Unknown} {
			if got := afterTrial(t, withLine(c.description, line), c.kind, c.trial, c.later); got.Outcome != want || got.Ambiguous() {
				t.Errorf("%q with %s: got %s", c.later, line, readings(got))
			}
		}
	}
}

func TestSuggestedConditionLeavesOutCounters(t *testing.T) {
	for _, description := range []string{jsonHTTP, jsonHTTP + "  absent: 404"} {
		result := afterTrial(t, description, history.Get, `{"at": %d, "kvs": [{"k1": "trial.%d"}]}`, `{"at": 9, "note": "timeout"}`)
		const want = `doubtful: [{ status: 200, field: "note", is: "timeout" }]`
		if !result.Ambiguous() || result.Said.Ambiguous.IfError != want {
			t.Errorf("got %s, want %s", history.Op{Result: result}, want)
		}
	}
}

func TestUnfamiliarErrorStatusIsOnlyAmbiguousForReads(t *testing.T) {
	all, client := clientsOf(t, plainHTTP, http.NotFound)
	all.EndTrial()
	for kind, want := range map[history.Kind]string{history.Get: "unknown or ok", history.CAS: "unknown"} {
		if got := readings(client.Do(t.Context(), history.Request{Kind: kind, Key: "k1", Value: "v.1"})); got != want {
			t.Errorf("%s: got %q, want %q", kind, got, want)
		}
	}
}

// withLine replaces a field of a description, or adds it.
func withLine(description, line string) string {
	if fields, partial := strings.CutPrefix(line, "read: { …, "); partial {
		return description + "  " + strings.TrimSuffix(fields, " }")
	}
	name, _, _ := strings.Cut(line, ":")
	return strings.Replace(description, "\n"+name+":", "\n#", 1) + line
}

func TestStatusMayCountErrors(t *testing.T) {
	description := plainHTTP + "status: { send: GET /status, term: term }\nsnapshot: POST /snapshot"
	_, client := clientsOf(t, description, func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"term": 3, "learner": false, "transport": {"errors": 2}}`)
	})
	var trace described.Trace
	result := client.Do(described.Traced(t.Context(), &trace), described.Ask(described.Status, nil))
	if trace.Fields.Text("term") != "3" || !trace.Fields.Hold(described.Conditions{{Field: "learner", Is: new("false")}}) {
		t.Errorf("the status wasn't read: %+v", result)
	}
	if result := client.Do(t.Context(), described.Ask(described.Snapshot, nil)); result.Outcome != history.Unknown {
		t.Errorf("a snapshot with errors: %+v", result)
	}
}

func TestEchoedSecretsAreNotRecorded(t *testing.T) {
	t.Setenv("KV_TOKEN", "river k1&Stone4711")
	const description = `api: http
write: 'PUT /{key}?t={env.KV_TOKEN} {"v": "{value}", "t": "{env.KV_TOKEN}"}'
read: GET /{key}?t={env.KV_TOKEN}`
	for _, format := range []string{
		"HTTP/1.0 400 Bad\r\n\r\n%q", "HTTP/1.0 200 OK\r\n\r\n%s", "HTTP/1.0 200 OK\r\n\r\n{%q: 1}", "HTTP/1.0 200 OK\r\n\r\n7f3a.1.2 %s",
		"HTTP/1.0 200 OK\r\nContent-Encoding: %s\r\n\r\n", "HTTP/1.0 200 OK\r\nContent-Length: " + strings.Repeat("x", 85) + "%s\r\n\r\n",
	} {
		all, client := clientsOf(t, description, func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			conn, _, _ := http.NewResponseController(w).Hijack()
			fmt.Fprintf(conn, format, r.RequestURI+string(body))
			conn.Close()
		})
		all.EndTrial()
		for _, request := range []history.Request{{Key: "k1"}, {Kind: history.Put, Key: "k1", Value: "v.1"}} {
			var trace described.Trace
			op := history.Op{Request: request, Result: client.Do(described.Traced(t.Context(), &trace), request)}
			got := strings.ToLower(op.String() + trace.Request + trace.Answer)
			if strings.Contains(got, "river") || strings.Contains(got, "stone") {
				t.Errorf("%q: got %s", format, got)
			}
		}
	}
}

// A store may drop a request whose number isn't its client's highest, so a client whose write may still be on its way is never used again.
func TestSessions(t *testing.T) {
	arrived := make(chan string, 3)
	_, client := clientsOf(t, "api: http\nread: GET /{key}\nwrite: PUT /{key}?{client}.{sequence} {value}", func(w http.ResponseWriter, r *http.Request) {
		arrived <- r.URL.RawQuery
		if r.URL.RawQuery == "1.2" {
			w.WriteHeader(http.StatusGatewayTimeout)
		}
	})
	for _, want := range []string{"1.1", "1.2", "2.1"} {
		client.Do(t.Context(), history.Request{Kind: history.Put, Key: "k", Value: "v"})
		if got := <-arrived; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestSecretsAreSentAndNotQuoted(t *testing.T) {
	t.Setenv("KV_TOKEN", "made-up-4711")
	description := "api: http\nwrite: PUT /{key} {value}\nread: { send: 'GET /{key}?t={env.KV_TOKEN}', headers: { X-Token: '{env.KV_TOKEN}' } }"
	_, client := clientsOf(t, description, func(w http.ResponseWriter, r *http.Request) {
		http.Error(w, "expired: "+r.Header.Get("X-Token"), http.StatusForbidden)
	})
	var trace described.Trace
	result := client.Do(described.Traced(t.Context(), &trace), history.Request{Key: "k1"})
	got := strings.Join([]string{trace.Request, trace.Answer, result.Error}, "; ")
	if want := "GET /{key}?t={env.KV_TOKEN}; 403 expired: {env.KV_TOKEN}; 403 expired: {env.KV_TOKEN}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Each answer is far below the limit for one. The server only ends them when the client has given one up.
func TestAnswersShareTheirRoom(t *testing.T) {
	const readers, each = 4, 12 << 20
	results, enough := make(chan history.Result), make(chan struct{})
	_, client := clientsOf(t, plainHTTP, func(w http.ResponseWriter, _ *http.Request) {
		w.Write(make([]byte, each))
		<-enough
	})
	for range readers {
		go func() { results <- client.Do(t.Context(), history.Request{Key: "k1"}) }()
	}
	if first := <-results; first.Outcome != history.Unknown || first.Error != "the response is too long" {
		t.Errorf("got %s: %s", first.Outcome, first.Error)
	}
	close(enough)
	for range readers - 1 {
		<-results
	}
}
