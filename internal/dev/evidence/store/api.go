package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"strconv"
)

// endpoint returns the status code and the body of a response.
type endpoint func(*http.Request) (int, string)

func (m *member) handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /kv", m.through("reads", m.get))
	mux.Handle("PUT /kv", m.through("writes", m.put))
	mux.Handle("GET /local", m.through("local-reads", m.getLocal))
	mux.Handle("GET /status", m.through("status", m.status))
	mux.Handle("GET /forwarded/kv", m.through("peers", m.get))
	mux.Handle("PUT /forwarded/kv", m.through("peers", m.put))
	mux.Handle("POST /append", m.through("peers", m.append))
	mux.HandleFunc("POST /ignored", func(http.ResponseWriter, *http.Request) {})
	return mux
}

func (m *member) get(r *http.Request) (int, string) {
	if m.name == leaderName {
		return m.getLocal(r)
	}
	code, body := m.send(leaderName, r.Method, "/forwarded"+r.RequestURI, "")
	if code == http.StatusGatewayTimeout && m.bug == "stale-read" {
		return m.getLocal(r)
	}
	return code, body
}

func (m *member) getLocal(r *http.Request) (int, string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	value := m.values[r.FormValue("key")]
	if m.has("foreign-value") && m.writes < 2*bugFrom { // the final reads are right again
		value = m.log[m.applied-1].Value
	}
	if value == "" {
		return http.StatusNotFound, `{"found":false}`
	}
	return http.StatusOK, fmt.Sprintf(`{"value":%q}`, value)
}

func (m *member) put(r *http.Request) (int, string) {
	value, err := io.ReadAll(r.Body)
	switch {
	case err != nil:
		return http.StatusBadRequest, err.Error()
	case m.name != leaderName:
		return m.send(leaderName, r.Method, "/forwarded"+r.RequestURI, string(value))
	}
	query, conflict := r.URL.Query(), false
	committed := m.write(r.Context(), query.Get("key"), func(old string) string {
		conflict = query.Has("if") && query.Get("if") != old
		switch {
		case conflict:
			return old
		case query.Has("append"):
			return old + string(value) + " "
		}
		return string(value)
	})
	switch {
	case !committed:
		return http.StatusGatewayTimeout, "no quorum"
	case conflict:
		return http.StatusPreconditionFailed, `{"result":"conflict"}`
	}
	return http.StatusOK, `{"result":"stored"}`
}

func (m *member) append(r *http.Request) (int, string) {
	var request appendRequest
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return http.StatusBadRequest, err.Error()
	}
	return http.StatusOK, strconv.Itoa(m.accept(request))
}

func (m *member) status(*http.Request) (int, string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	fields := map[string]any{
		"id": m.name, "leader": leaderName, "leads": m.name == leaderName, "votes": true, "members": []string{"n1", "n2", "n3"},
		"term": 5, "applied": m.applied, "rev": m.applied, "hash": crc32.ChecksumIEEE(fmt.Append(nil, m.values)),
	}
	if m.victimHas("term-goes-back") && m.writes < 2*bugFrom {
		fields["term"] = 4
	}
	m.degradeFields(fields)
	body, _ := json.Marshal(fields)
	return http.StatusOK, string(body)
}
